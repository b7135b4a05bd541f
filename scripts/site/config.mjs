// The settings of VitePress. build-site.ts copies this file, and writes site.json beside it.
import site from './site.json';

/** As GitHub derives the anchor of a heading, so that one link serves both. */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Keeps Vue from evaluating braces in text, such as those of a Helm template. */
function keepBraces(markdown) {
  for (const name of ['code_inline', 'text']) {
    const render = markdown.renderer.rules[name];
    markdown.renderer.rules[name] = (...args) => {
      const html = render(...args);
      return html.includes('{{') ? `<span v-pre>${html}</span>` : html;
    };
  }
}

/** The theme gives only fenced code a box, a scroll bar and a button to copy it. */
function fenceIndented(markdown) {
  markdown.core.ruler.push('fence', ({ tokens }) => {
    for (const token of tokens) {
      if (token.type === 'code_block') Object.assign(token, { type: 'fence', info: 'text' });
    }
  });
}

/** A page for the search, whose results name the operator's pages and leave out Chinese ones. */
function searchedPage(source, env, markdown) {
  if (env.relativePath.startsWith('zh-CN/')) return '';
  const html = markdown.render(source, env);
  const isOperator = env.relativePath.startsWith('operator/');
  return isOperator ? html.replace(/<h1[^>]*>/, '$&Kubernetes: ') : html;
}

/**
 * Ranks a page that is named after the word first, the server's before the operator's, and
 * decisions last. Runs in the browser.
 */
function boostDocument(link, word) {
  if (link.includes('/adr/')) return 0.2;
  return (link.includes(`/${word}.html`) ? 3 : 1) * (link.includes('/operator/') ? 0.4 : 1);
}

// biome-ignore lint/style/noDefaultExport: VitePress reads the default export.
export default {
  title: 'etcd-ts',
  description: 'The manual of etcd-ts and its Kubernetes operator',
  base: site.base,
  outDir: site.outDir,
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify },
    config: (markdown) => markdown.use(keepBraces).use(fenceIndented),
  },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/' },
      { text: 'Operator', link: '/operator/' },
      { text: 'Source', link: site.repositoryUrl },
    ],
    sidebar: site.sidebar,
    search: {
      provider: 'local',
      options: { _render: searchedPage, miniSearch: { searchOptions: { boostDocument } } },
    },
  },
};
