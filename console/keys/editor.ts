// Wraps CodeMirror and the YAML parser. They are most of the page's code, so this module is a
// separate file that loads when it is first needed.
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import { bracketMatching, HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { type Diagnostic, linter } from '@codemirror/lint';
import { Compartment, EditorState, type Extension } from '@codemirror/state';
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { highlightCode, tagHighlighter, tags } from '@lezer/highlight';
import { loadAll, YAMLException } from 'js-yaml';

export type Syntax = 'text' | 'json' | 'yaml';

const TAG_COLORS = [
  { tag: tags.propertyName, color: 'var(--accent)' },
  { tag: tags.string, color: 'var(--good)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--warn)' },
  { tag: [tags.comment, tags.meta], color: 'var(--muted)' },
];
const COLORS = HighlightStyle.define(TAG_COLORS);

const THEME = EditorView.theme({
  '&': { height: 'max(180px, 100vh - 500px)', border: '1px solid var(--line)' },
  '&.cm-focused': { outline: '2px solid var(--accent)' },
  '.cm-scroller': { font: 'var(--mono)' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-specialChar': { color: 'var(--bad)' },
  '.cm-gutters, .cm-tooltip': { background: 'var(--page)', color: 'var(--muted)', border: '0' },
  // The default underline is a data: image, which the CSP forbids.
  '.cm-lintRange-error': { backgroundImage: 'none', textDecoration: 'underline wavy var(--bad)' },
});

/** Splits text into pieces with their CSS colors, for showing it without an editor. */
export function colorize(text: string, syntax: 'json' | 'yaml'): [text: string, color: string][] {
  const pieces: [string, string][] = [];
  highlightCode(
    text,
    { json, yaml }[syntax]().language.parser.parse(text),
    tagHighlighter(TAG_COLORS.map(({ tag, color }) => ({ tag, class: color }))),
    (piece, color) => pieces.push([piece, color]),
    () => pieces.push(['\n', '']),
  );
  return pieces;
}

export class Editor {
  readonly #view: EditorView;
  readonly #settings: Compartment = new Compartment();

  /**
   * Line ends are kept. If all are CRLF, so are new ones; if they are mixed, each CR is a visible
   * character.
   */
  constructor(host: HTMLElement, text: string, onChange: (text: string) => void) {
    const isCrlf = text.includes('\r\n') && !/\r(?!\n)|(?<!\r)\n/.test(text);
    const isMixed = !isCrlf && text.includes('\r');
    // In a shadow root CodeMirror needs no style element, which the CSP forbids.
    const root = host.attachShadow({ mode: 'open' });
    const extensions = [
      isMixed ? EditorState.lineSeparator.of('\n') : [],
      lineNumbers(),
      highlightSpecialChars(),
      history(),
      bracketMatching(),
      keymap.of([...defaultKeymap, ...historyKeymap]),
      syntaxHighlighting(COLORS),
      THEME,
      EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      EditorView.lineWrapping,
      this.#settings.of([]),
      EditorView.updateListener.of(({ docChanged, state: { doc } }) => {
        if (docChanged) onChange(doc.sliceString(0, doc.length, isCrlf ? '\r\n' : '\n'));
      }),
    ];
    this.#view = new EditorView({ doc: text, root, parent: root, extensions });
  }

  configure(syntax: Syntax, label: string): void {
    const settings: Extension = [
      syntax === 'text' ? [] : { json, yaml }[syntax](),
      linter(({ state }) => diagnose(state.doc.toString(), syntax)),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
    ];
    this.#view.dispatch({ effects: this.#settings.reconfigure(settings) });
  }

  /** Why the text is not valid; undefined if it is. */
  problem(syntax: Syntax): string | undefined {
    return diagnose(this.#view.state.doc.toString(), syntax)[0]?.message;
  }

  replace(insert: string): void {
    this.#view.dispatch({ changes: { from: 0, to: this.#view.state.doc.length, insert } });
  }

  focus(): void {
    this.#view.focus();
  }

  destroy(): void {
    this.#view.destroy();
  }
}

/** Chromium would give the new text an inline style with the old color, which the CSP forbids. */
function typeOverSelection({ inputType, data }: InputEvent, view: EditorView): boolean {
  if (inputType !== 'insertText' || data === null || view.state.selection.main.empty) return false;
  view.dispatch(view.state.replaceSelection(data), {
    userEvent: 'input.type',
    scrollIntoView: true,
  });
  return true;
}

function diagnose(text: string, syntax: Syntax): Diagnostic[] {
  try {
    if (syntax === 'json') JSON.parse(text.replace(/^\ufeff/, ' '));
    if (syntax === 'yaml') loadAll(text);
    return [];
  } catch (error) {
    const [message = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
    const at =
      error instanceof YAMLException ? error.mark?.position : /position (\d+)/.exec(message)?.[1];
    const to = Math.min(Number(at ?? text.length) + 1, text.length);
    return [{ from: at === undefined ? 0 : Math.max(to - 1, 0), to, severity: 'error', message }];
  }
}
