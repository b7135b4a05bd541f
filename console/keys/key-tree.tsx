// Renders the key tree and handles its keyboard input. Focus stays on the tree, which refers to its
// active row, because rows are unmounted as it scrolls.
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Binary, TreeRow } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { showNumber } from '../format.ts';
import { Icon } from '../parts/icon.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { t } from '../texts/language.ts';
import { useQuery } from '../use-query.ts';
import type { RowPages } from './row-pages.ts';
import { usePages } from './use-pages.ts';
import { ROW_PIXELS, useWindow } from './use-window.ts';

interface Props {
  readonly pages: RowPages;
  readonly selected: Binary | undefined;
  /** The counts of folders are known for the latest revision only. */
  readonly isLatest: boolean;
  readonly onChoose: (row: TreeRow) => void;
  readonly onScrolled: (firstRow: number) => void;
}

/** Reports the selected key's row once, so that the user can scroll away from it afterwards. */
function useSelectedRow({ pages, selected }: Props, onFound: (row: number) => void): void {
  const reported = useRef<Binary | undefined>(undefined);
  const { data } = useQuery([pages.tree, selected], async (signal) =>
    selected && selected !== reported.current ? { row: await pages.find(selected, signal) } : {},
  );
  useEffect(() => {
    if (data?.row === undefined) return;
    reported.current = selected;
    onFound(data.row);
  }, [data]);
}

export function KeyTree(props: Props) {
  const { pages, onChoose, onScrolled } = props;
  const view = useWindow(pages.rowCount);
  const paging = usePages(pages, view.first);
  const [active, setActive] = useState(0);
  useEffect(() => onScrolled(view.first), [view.first]);
  useSelectedRow(props, (row) => {
    setActive(row);
    view.reveal(row);
  });
  const choose = (index: number): void => {
    const row = pages.at(index);
    setActive(index);
    if (row !== undefined && !row.isTruncated) onChoose(row);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = stepOf(event.key, pages, active, view.rows.length - 1);
    if (step === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    const next = step === 'choose' ? active : Math.max(0, Math.min(step, pages.rowCount - 1));
    if (step === 'choose') choose(next);
    setActive(next);
    view.reveal(next);
  };
  return (
    <>
      <Loaded query={paging} />
      <div
        class="tree"
        role="tree"
        aria-label={t.keys}
        aria-activedescendant={view.rows.includes(active) ? `row-${active}` : undefined}
        tabIndex={0}
        ref={view.ref}
        onScroll={view.measure}
        onKeyDown={onKeyDown}
      >
        <div style={{ height: `${view.trackPixels}px` }}>
          <div class="tree-window" style={{ height: `${view.height}px` }}>
            <div style={{ translate: `0 ${-view.shift}px` }}>
              {view.rows.map((index) => (
                <Row
                  key={index}
                  {...props}
                  index={index}
                  isActive={index === active}
                  onClick={() => choose(index)}
                />
              ))}
            </div>
          </div>
        </div>
      </div>
    </>
  );
}

/** Maps a key press to the row to move to, or to a click. */
function stepOf(key: string, pages: RowPages, active: number, screenRows: number) {
  const row = pages.at(active);
  const shape = shapeOf(pages, row);
  let parent = active;
  while (row?.depth && (pages.at(parent)?.depth ?? 0) >= row.depth) parent--;
  const steps: Record<string, number | 'choose'> = {
    ArrowDown: active + 1,
    ArrowUp: active - 1,
    ArrowRight: shape === 'collapsed' ? 'choose' : active + Number(shape === 'expanded'),
    ArrowLeft: shape === 'expanded' ? 'choose' : parent,
    PageDown: active + screenRows,
    PageUp: active - screenRows,
    Home: 0,
    End: pages.rowCount - 1,
    Enter: 'choose',
    ' ': 'choose',
  };
  return steps[key];
}

function shapeOf({ tree }: RowPages, row: TreeRow | undefined) {
  if (!row?.isFolder) return 'leaf';
  return tree.expanded.includes(row.key) ? 'expanded' : 'collapsed';
}

interface RowProps extends Props {
  readonly index: number;
  readonly isActive: boolean;
  readonly onClick: () => void;
}

function Row({ pages, selected, isLatest, index, isActive, onClick }: RowProps) {
  const row = pages.at(index);
  const shape = shapeOf(pages, row);
  const depth = row?.depth ?? 0;
  return (
    // biome-ignore lint/a11y: the tree has the focus and handles the keyboard for its rows.
    <div
      id={`row-${index}`}
      class={isActive ? 'tree-row active' : 'tree-row'}
      role="treeitem"
      aria-level={depth + 1}
      aria-busy={row === undefined}
      aria-expanded={shape === 'leaf' ? undefined : shape === 'expanded'}
      aria-selected={row?.isFolder === false && row.key === selected}
      style={{ height: `${ROW_PIXELS}px`, paddingLeft: `${depth + 0.25}rem` }}
      onClick={onClick}
    >
      <Icon name={shape} />
      <span class="grow">
        {row && showKey(row.key.slice(row.nameOffset) || row.key)}
        {(row === undefined || row.isTruncated) && '…'}
      </span>
      {isLatest && row?.keyCount !== undefined && <small>{showNumber(row.keyCount)}</small>}
    </div>
  );
}
