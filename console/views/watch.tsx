// The view of live changes to the keys of a prefix that the user may read.
import { useEffect, useState } from 'preact/hooks';
import type { Interval } from '../../server/console/api.ts';
import { withPrefix } from '../../server/console/intervals.ts';
import { showNumber, showTime } from '../format.ts';
import { type KeyValue, watchKeys } from '../gateway.ts';
import { EVENTS_MAX, PREVIEW_LENGTH_MAX, WATCH_DRAW_MS } from '../limits.ts';
import { KeyLink, Problem, Table } from '../parts/display.tsx';
import { ParamField } from '../parts/fields.tsx';
import { linkToChange, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { showValue } from '../value.ts';

/** etcd stores no times: this is when the page received the event. */
type Received = KeyValue & { readonly timeMs: number };

interface Log {
  /** The newest first. */
  readonly events: readonly Received[];
  readonly count: number;
  readonly isOpen: boolean;
  readonly error?: unknown;
}

const EMPTY: Log = { events: [], count: 0, isOpen: false };

export function Watch({ params: { prefix = '' }, session }: ViewProps) {
  const [isOn, setOn] = useState(true);
  const intervals = withPrefix(session.read, prefix);
  const log = useLog(intervals, isOn, () => setOn(false));
  const isLive = isOn && log.isOpen;
  return (
    <>
      <div class="bar">
        <ParamField name="prefix" value={prefix} />
        <button type="button" onClick={() => setOn(!isOn)}>
          {isOn ? t.stop : t.start}
        </button>
      </div>
      <Problem error={log.error} />
      <div class="card">
        <div class="bar">
          <span role="status" class={isLive ? 'badge good' : 'badge'}>
            {isLive ? t.watching : t.stopped}
          </span>
          <small>{t.eventCount(showNumber(log.count))}</small>
        </div>
        <Table
          head={[t.received, t.revision, t.event, t.key, t.value]}
          empty={intervals.length > 0 ? t.noEvents : t.noReadableKeys}
        >
          {log.events.map((kv) => (
            <EventRow key={`${kv.modRevision} ${kv.key}`} kv={kv} />
          ))}
        </Table>
      </div>
    </>
  );
}

/** Each start begins a new log, so that a log never has a gap. */
function useLog(intervals: readonly Interval[], isOn: boolean, onEnd: () => void): Log {
  const [shown, setShown] = useState(EMPTY);
  useEffect(() => {
    if (!isOn) return undefined;
    const controller = new AbortController();
    let log = EMPTY;
    setShown(log);
    const follow = async (): Promise<void> => {
      if (intervals.length === 0) return;
      for await (const batch of watchKeys(intervals, controller.signal)) {
        const timeMs = Date.now();
        const received = batch.slice(-EVENTS_MAX).map((kv) => ({ ...kv, timeMs }));
        const events = [...received.reverse(), ...log.events].slice(0, EVENTS_MAX);
        log = { events, count: log.count + batch.length, isOpen: true };
      }
    };
    const timer = setInterval(() => setShown(log), WATCH_DRAW_MS);
    follow().catch((error) => {
      if (controller.signal.aborted) return;
      log = { ...log, error };
      setShown(log);
      onEnd();
    });
    return () => {
      clearInterval(timer);
      controller.abort();
    };
  }, [JSON.stringify(intervals), isOn]);
  return shown;
}

function EventRow({ kv: { key, value, version, modRevision, timeMs } }: { kv: Received }) {
  const [preview] = useState(() => showValue(value).text.slice(0, PREVIEW_LENGTH_MAX));
  return (
    <tr>
      <td>
        <time dateTime={new Date(timeMs).toISOString()}>
          {showTime(timeMs)}.{String(timeMs % 1000).padStart(3, '0')}
        </time>
      </td>
      <td>
        <a href={linkToChange(key, modRevision)}>{modRevision}</a>
      </td>
      <td>
        {version === 0 ? (
          <span class="badge bad">DELETE</span>
        ) : (
          <span class="badge info">PUT</span>
        )}
      </td>
      <td>
        <KeyLink name={key} />
      </td>
      <td>
        <code>
          {preview}
          {preview.length === PREVIEW_LENGTH_MAX && '…'}
        </code>
      </td>
    </tr>
  );
}
