// The theme and language settings, which follow the browser until the user chooses.
import { chooseLanguage, t } from './texts/language.ts';

function isDark(): boolean {
  const theme = localStorage.getItem('theme');
  return theme === null ? matchMedia('(prefers-color-scheme: dark)').matches : theme === 'dark';
}

function isChinese(): boolean {
  return (localStorage.getItem('language') ?? navigator.language).startsWith('zh');
}

export function applyPreferences(): void {
  const language = isChinese() ? 'zh-CN' : 'en';
  chooseLanguage(language);
  document.documentElement.lang = language;
  document.documentElement.dataset['theme'] = localStorage.getItem('theme') ?? '';
}

export function Preferences({ onChange }: { onChange: () => void }) {
  const choose = (name: string, value: string) => (): void => {
    localStorage.setItem(name, value);
    onChange();
  };
  const theme = isDark() ? 'light' : 'dark';
  const [language, languageName] = isChinese() ? ['en', 'English'] : ['zh-CN', '中文'];
  return (
    <div class="bar">
      <button type="button" class="grow" onClick={choose('theme', theme)}>
        {t[theme]}
      </button>
      <button type="button" class="grow" lang={language} onClick={choose('language', language)}>
        {languageName}
      </button>
    </div>
  );
}
