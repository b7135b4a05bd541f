// The state of the key tree: its expanded folders, and the revision that it shows.
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Binary, Session } from '../../server/console/api.ts';
import { folderEnd } from '../../server/console/intervals.ts';
import { FOLLOWED_ROWS_MAX } from '../limits.ts';
import type { Params } from '../route.ts';
import { useQuery } from '../use-query.ts';
import { RowPages } from './row-pages.ts';

export function useTree({ prefix = '', separator = '/', key = '' }: Params, session: Session) {
  const [expanded, setExpanded] = useState<readonly Binary[]>([]);
  const [{ wanted, isLatest }, setMoment] = useState({ wanted: session.revision, isLatest: true });
  const firstRow = useRef(0);
  const tree = { prefix, separator, expanded, revision: Math.max(wanted, session.firstRevision) };
  const query = useQuery([tree, session.read], (signal) =>
    RowPages.open(tree, firstRow.current, signal),
  );
  const showLatest = (): void => setMoment({ wanted: session.revision, isLatest: true });
  const isSmall = (query.data?.rowCount ?? 0) <= FOLLOWED_ROWS_MAX;
  useEffect(() => {
    if (isSmall && !query.isLoading)
      setMoment((last) => (last.isLatest ? { ...last, wanted: session.revision } : last));
  }, [session]);
  useEffect(() => {
    setExpanded((last) => [...new Set([...last, ...foldersOf(key, separator)])]);
  }, [key, separator]);
  return {
    ...tree,
    query,
    isLatest,
    isCurrent: isLatest && (isSmall || tree.revision === session.revision),
    showLatest,
    showRevision: (revision: number) => setMoment({ wanted: revision, isLatest: false }),
    toggle: (folder: Binary) =>
      setExpanded((last) =>
        last.includes(folder) ? last.filter((one) => one !== folder) : [...last, folder],
      ),
    onScrolled: (row: number) => {
      firstRow.current = row;
    },
  };
}

function* foldersOf(key: Binary, separator: Binary): Generator<Binary> {
  for (let end = folderEnd(key, separator, 0); end > 0; end = folderEnd(key, separator, end)) {
    yield key.slice(0, end);
  }
}
