// Adapts the manual's pages, which are written for a Git host, to a site. Pure.
import { posix } from 'node:path';

export interface SidebarItem {
  readonly text: string;
  readonly link?: string;
  readonly items?: readonly SidebarItem[];
}

/** Code is matched too, so that it stays as it is. */
const CODE_LINK_OR_COMMENT = /^ *```[\s\S]*?^ *```|`[^`\n]*`|\]\((?!\w+:)([^)#\s]+)|^<!--.*-->$/gm;

/** The file of a page in the site. Paths are relative to docs/. */
export function sitePathOf(path: string): string {
  return path.replace(/(^|\/)README\.md$/, '$1index.md');
}

/** Links to anything but a page or a picture of the manual then lead to `sourceUrl`. */
export function sitePage(path: string, markdown: string, sourceUrl: string): string {
  return markdown.replace(CODE_LINK_OR_COMMENT, (whole, link: string | undefined) => {
    if (link === undefined) return whole.startsWith('<!--') ? '' : whole;
    const target = posix.join('docs', posix.dirname(path), link);
    return `](${/^docs\/.*\.(md|png|svg)$/.test(target) ? sitePathOf(link) : `${sourceUrl}/${target}`}`;
  });
}

/** A group for each table row and each section of an index page that has links to pages. */
export function sidebarOf(path: string, markdown: string): SidebarItem[] {
  const groups = [...markdown.matchAll(/^\| ([^|]+?) +\|(.*)|^## (.*)\n\n((?:.+\n)+)/gm)];
  return groups.flatMap(([, row, cell, heading, section]) => {
    const links = [...(cell ?? section ?? '').matchAll(/\[([^\]]+)\]\(([^)#]+\.md)(#[^)]*)?\)/g)];
    const items = links
      .map(([, text = '', page = '', anchor = '']) => ({
        text,
        link: `/${sitePathOf(posix.join(posix.dirname(path), page))}${anchor}`,
      }))
      .filter(({ link }) => !link.startsWith('/..'));
    const text = (row ?? heading ?? '').replace(/^./, (first) => first.toUpperCase());
    return items.length === 0 ? [] : [{ text, items }];
  });
}
