// Selects the language of the page.
import { CHINESE } from './chinese.ts';
import { ENGLISH } from './english.ts';

/** To be read while rendering: the page is drawn again when it changes. */
export let t = ENGLISH;

export function chooseLanguage(language: 'en' | 'zh-CN'): void {
  t = language === 'en' ? ENGLISH : CHINESE;
}
