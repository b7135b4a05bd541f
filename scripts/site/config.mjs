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

/** Ranks a page that is named after the word first, and decisions last. Runs in the browser. */
function boostDocument(link, word) {
  if (link.includes('/adr/')) return 0.2;
  return link.includes(`/${word}.html`) ? 3 : 1;
}

// biome-ignore lint/style/noDefaultExport: VitePress reads the default export.
export default {
  title: 'etcd-ts',
  description: 'The manual of etcd-ts and its Kubernetes operator',
  base: site.base,
  outDir: site.outDir,
  // The theme scrolls only fenced code, so an indented block would widen the page of a phone.
  head: [['style', {}, '.vp-doc pre { overflow-x: auto }']],
  ignoreDeadLinks: 'localhostLinks',
  markdown: { html: false, attrs: { disable: true }, anchor: { slugify }, config: keepBraces },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/' },
      { text: 'Operator', link: '/operator/' },
      { text: 'Source', link: site.repositoryUrl },
    ],
    sidebar: site.sidebar,
    search: { provider: 'local', options: { miniSearch: { searchOptions: { boostDocument } } } },
  },
};
