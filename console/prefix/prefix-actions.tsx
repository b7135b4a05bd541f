// The dialogs that export, import and delete a prefix. Each shows first what it will do.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { messageOf } from '../../lib/base/message-of.ts';
import type { Binary, Session } from '../../server/console/api.ts';
import { withPrefix } from '../../server/console/intervals.ts';
import { parseKey, showKey } from '../binary.ts';
import { showNumber, showSize } from '../format.ts';
import { PREVIEW_KEYS_MAX } from '../limits.ts';
import { Confirm } from '../parts/confirm.tsx';
import { Field } from '../parts/fields.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { download } from '../parts/take-out.tsx';
import { ValueDiff } from '../parts/value-diff.tsx';
import { t } from '../texts/language.ts';
import { type Query, settled, useQuery } from '../use-query.ts';
import {
  countKeys,
  deletable,
  deleteCounted,
  type ImportRow,
  movedTo,
  planImport,
  readKeys,
  runImport,
} from './bulk.ts';
import { readExport, writeExport } from './export-file.ts';

interface Props {
  readonly prefix: Binary;
  /** 0 for the latest. */
  readonly revision: number;
  readonly session: Session;
}

type DialogProps = Props & {
  readonly onClose: () => void;
  /** Says what was done. The text outlasts the dialog. */
  readonly onOutcome: (text: string) => void;
};

const DIALOGS = { export: Export, import: Import, deletePrefix: DeletePrefix };

export function PrefixActions({
  isWritable,
  ...props
}: Props & { isWritable: boolean }): JSX.Element {
  const [open, setOpen] = useState<keyof typeof DIALOGS>();
  const [outcome, setOutcome] = useState('');
  const names: (keyof typeof DIALOGS)[] = isWritable
    ? ['export', 'import', 'deletePrefix']
    : ['export'];
  const Dialog = open && DIALOGS[open];
  return (
    <>
      {names.map((name) => (
        <button
          key={name}
          type="button"
          class={name === 'deletePrefix' ? 'bad' : ''}
          onClick={() => {
            setOutcome('');
            setOpen(name);
          }}
        >
          {t[name]}
        </button>
      ))}
      {Dialog && (
        <Dialog
          key={props.prefix}
          {...props}
          onClose={() => setOpen(undefined)}
          onOutcome={setOutcome}
        />
      )}
      {outcome !== '' && !Dialog && <small role="status">{outcome}</small>}
    </>
  );
}

function Export({ revision, session, onClose, ...props }: DialogProps): JSX.Element {
  const [typed, setTyped] = useState(showKey(props.prefix));
  const prefix = parseKey(typed);
  const query = useQuery(prefix, async (signal) => {
    const counted = await countKeys(withPrefix(session.read, prefix), revision, signal);
    const pairs = await readKeys(counted, signal);
    return { ...counted, pairs, file: writeExport({ prefix, pairs }) };
  });
  const { data } = settled(query);
  const act = data?.count
    ? async () => download(`etcd-${typed}-${data.revision}.json`, data.file)
    : undefined;
  return (
    <Confirm verb={t.download} question={t.askExport} act={act} onClose={onClose}>
      <PrefixField label={t.prefix} value={typed} onInput={setTyped} />
      <Summary
        query={query}
        text={
          data && t.exportSummary(showNumber(data.count), showSize(data.file.size), data.revision)
        }
      />
      <Preview rows={data?.pairs ?? []} show={({ key }) => <code>{showKey(key)}</code>} />
    </Confirm>
  );
}

function DeletePrefix({ session, onClose, onOutcome, ...props }: DialogProps): JSX.Element {
  const [typed, setTyped] = useState(showKey(props.prefix));
  const prefix = parseKey(typed);
  const query = useQuery(prefix, (signal) =>
    countKeys(prefix === '' ? [] : deletable(session, prefix), 0, signal),
  );
  const { data } = settled(query);
  const act = data?.count
    ? async (_: FormData, closed: AbortSignal) => {
        const count = await deleteCounted(data, closed).finally(query.reload);
        onOutcome(t.prefixDeleted(showNumber(count), showKey(prefix)));
      }
    : undefined;
  return (
    <Confirm verb={t.delete} question={t.askDeletePrefix} act={act} onClose={onClose}>
      <PrefixField label={t.prefix} value={typed} onInput={setTyped} />
      <Summary
        query={query}
        text={
          prefix === ''
            ? t.enterPrefix
            : t.deleteSummary(showNumber(data?.count ?? 0), showKey(prefix))
        }
      />
    </Confirm>
  );
}

function Import({ session, onClose, onOutcome }: DialogProps): JSX.Element {
  const [chosen, setChosen] = useState<{ file?: File | undefined; round: number }>({ round: 0 });
  const [typed, setTyped] = useState<string>();
  const reading = useQuery(chosen.round, async () => chosen.file && readExport(chosen.file));
  const file = settled(reading).data;
  const target = typed ?? showKey(file?.prefix ?? '');
  const plan = useQuery(
    [file && chosen.round, target],
    async (signal) => file && planImport(movedTo(parseKey(target), file), session, signal),
  );
  const rows = settled(plan).data;
  const [modified = [], created = [], unchanged = []] = ['modified', 'created', 'unchanged'].map(
    (kind) => rows?.filter((row) => row.kind === kind),
  );
  const changes = [...modified, ...created];
  const write = async (_: FormData, closed: AbortSignal): Promise<void> => {
    try {
      await runImport(changes, session, closed).finally(plan.reload);
      onOutcome(t.imported(created.length, modified.length, unchanged.length));
    } catch (error) {
      if (closed.aborted) onOutcome(messageOf(error));
      throw error;
    }
  };
  const act = changes.length > 0 ? write : undefined;
  return (
    <Confirm verb={t.import} question={t.askImport} act={act} onClose={onClose}>
      <Field label={t.file}>
        <input
          type="file"
          onChange={(event) =>
            setChosen({ file: event.currentTarget.files?.[0], round: chosen.round + 1 })
          }
        />
      </Field>
      {file && <PrefixField label={t.targetPrefix} value={target} onInput={setTyped} />}
      <Summary
        query={file ? plan : reading}
        text={rows && t.importSummary(created.length, modified.length, unchanged.length)}
      />
      <Preview
        rows={changes}
        show={(row) => <Change name={row.key} value={row.value} seen={row.seen} />}
      />
    </Confirm>
  );
}

function PrefixField({
  label,
  value,
  onInput,
}: {
  label: string;
  value: string;
  onInput: (typed: string) => void;
}): JSX.Element {
  return (
    <Field label={label}>
      <input
        spellcheck={false}
        value={value}
        onInput={(event) => onInput(event.currentTarget.value)}
        // Enter ends the typing; it must not confirm what the user has not read yet.
        onKeyDown={(event) => {
          if (event.key === 'Enter') event.preventDefault();
        }}
      />
    </Field>
  );
}

function Summary({
  query,
  text,
}: {
  query: Query<unknown>;
  text: string | undefined;
}): JSX.Element {
  if (!query.isLoading && query.error !== undefined) return <Loaded query={query} />;
  return (
    <p role="status">
      <b>{query.isLoading ? t.loading : text}</b>
    </p>
  );
}

function Preview<Row extends { key: Binary }>({
  rows,
  show,
}: {
  rows: readonly Row[];
  show: (row: Row) => JSX.Element;
}): JSX.Element {
  return (
    <ul>
      {rows.slice(0, PREVIEW_KEYS_MAX).map((row) => (
        <li key={row.key}>{show(row)}</li>
      ))}
      {rows.length > PREVIEW_KEYS_MAX && (
        <li>
          <small>{t.moreKeys(showNumber(rows.length - PREVIEW_KEYS_MAX))}</small>
        </li>
      )}
    </ul>
  );
}

function Change({
  name,
  value,
  seen,
}: { name: Binary } & Pick<ImportRow, 'value' | 'seen'>): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <code>{showKey(name)}</code>{' '}
        <span class={seen ? 'badge warn' : 'badge good'}>{seen ? t.modified : t.created}</span>
      </summary>
      {isOpen && <ValueDiff before={seen?.value} after={value} />}
    </details>
  );
}
