// The view of keys: the tree at a revision, beside the selected key.

import { useEffect, useRef, useState } from 'preact/hooks';
import type { TreeRow } from '../../server/console/api.ts';
import { showNumber } from '../format.ts';
import { KeyEditor } from '../keys/key-editor.tsx';
import { KeyPanel } from '../keys/key-panel.tsx';
import { KeyTree } from '../keys/key-tree.tsx';
import { NEW_KEY, unsaved } from '../keys/unsaved.ts';
import { useTree } from '../keys/use-tree.ts';
import { KeyLink } from '../parts/display.tsx';
import { ParamField, RevisionField } from '../parts/fields.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { PrefixActions } from '../prefix/prefix-actions.tsx';
import { setParams, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';

export function Keys({ params, session, mayEdit }: ViewProps) {
  const tree = useTree(params, session);
  const { prefix, revision, isLatest } = tree;
  const [isCreating, setCreating] = useState(unsaved.has(NEW_KEY));
  const isWritable = mayEdit && isLatest;
  const { key } = params;
  const details = useRef<HTMLElement>(null);
  // On a narrow screen the details are below the tree.
  useEffect(() => {
    if (key || isCreating) details.current?.scrollIntoView({ block: 'nearest' });
  }, [key, isCreating]);
  const choose = (row: TreeRow): void =>
    row.isFolder ? tree.toggle(row.key) : setParams({ key: row.key });
  const panel = key ? (
    <KeyPanel
      key={key}
      name={key}
      revision={isLatest ? undefined : revision}
      session={session}
      mayEdit={isWritable}
    />
  ) : (
    <p class="empty">{t.selectKey}</p>
  );
  return (
    <>
      <div class="bar">
        <ParamField name="prefix" value={prefix} />
        <ParamField name="separator" value={tree.separator} />
        <RevisionField
          label={t.revision}
          value={revision}
          min={session.firstRevision}
          max={session.revision}
          onChange={tree.showRevision}
        />
        <button type="button" disabled={tree.isCurrent} onClick={tree.showLatest}>
          {t.latest}
        </button>
        <div class="bar">
          {isWritable && (
            <button type="button" onClick={() => setCreating(true)}>
              {t.newKey}
            </button>
          )}
          <PrefixActions
            prefix={prefix}
            revision={isLatest ? 0 : revision}
            session={session}
            isWritable={isWritable}
          />
        </div>
      </div>
      <UnsavedNote shown={isWritable ? (isCreating ? NEW_KEY : key) : undefined} />
      <div class="split">
        <TreeCard tree={tree} seesAll={session.isAdmin} selected={key} onChoose={choose} />
        <section ref={details} class="card" aria-label={t.details} tabIndex={0}>
          {isWritable && isCreating ? (
            <KeyEditor name={prefix} opened={null} onDone={() => setCreating(false)} />
          ) : (
            panel
          )}
        </section>
      </div>
    </>
  );
}

/** Names the keys whose unsaved text is out of sight. */
function UnsavedNote({ shown }: { readonly shown: string | undefined }) {
  const keys = [...unsaved.keys()].filter((key) => key !== shown);
  if (keys.length === 0) return null;
  return (
    <p class="bar" role="status">
      {t.notSaved}
      {keys.map((key) =>
        key === NEW_KEY ? <span key={key}>{t.newKey}</span> : <KeyLink key={key} name={key} />,
      )}
    </p>
  );
}

interface CardProps {
  readonly tree: ReturnType<typeof useTree>;
  readonly seesAll: boolean;
  readonly selected: string | undefined;
  readonly onChoose: (row: TreeRow) => void;
}

function TreeCard({ tree: { query, isLatest, onScrolled }, seesAll, ...rest }: CardProps) {
  return (
    <div class="card">
      <Loaded query={query}>
        {(pages) => (
          <>
            {pages.rowCount > 0 ? (
              <KeyTree
                key={pages.tree.prefix}
                pages={pages}
                isLatest={isLatest}
                onScrolled={onScrolled}
                {...rest}
              />
            ) : (
              <p class="empty">{seesAll ? t.noKeys : t.noReadableKeys}</p>
            )}
            <small>
              {t.rowCount(showNumber(pages.rowCount))} {query.isLoading && t.loading}
            </small>
          </>
        )}
      </Loaded>
    </div>
  );
}
