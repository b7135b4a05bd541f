// Goal: systemd learns from the member itself when it serves, and its journal gets the log. Method:
// real sockets, which say which process sent a datagram, as systemd sees it. A failure means that a
// unit with Type=notify never becomes active.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type LogFields, type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import { connectServiceManager } from '../../../server/host/systemd.ts';
import { JOURNAL_MESSAGE_BYTES_MAX, JournalOutput } from '../../../server/log/journal.ts';
import { DatagramReceiver } from '../../support/datagram-receiver.ts';

let folder: string;
let path: string;
let receiver: DatagramReceiver;
let lines: string[];
let everyMs: number;
let tick: () => void;

const scheduler: Scheduler = {
  soon: (task) => task(),
  after: () => () => undefined,
  every: (intervalMs, task) => {
    everyMs = intervalMs;
    tick = task;
    return () => undefined;
  },
};

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-systemd-'));
  path = join(folder, 'notify');
  receiver = new DatagramReceiver(path);
  lines = [];
  everyMs = 0;
  tick = () => undefined;
});

afterEach(() => {
  receiver.close();
  rmSync(folder, { recursive: true });
});

function logger(): Logger {
  const note = (message: string, fields?: LogFields): void => {
    lines.push(fields === undefined ? message : `${message}: ${fields['error']}`);
  };
  return { ...SILENT_LOGGER, info: note, error: note };
}

function received(): string | undefined {
  const datagram = receiver.maybeReceive();
  if (datagram !== undefined) expect(datagram.senderPid).toBe(process.pid);
  return datagram?.text;
}

describe('systemd', () => {
  it('is told by the process itself that it serves and that it stops', () => {
    const manager = connectServiceManager({ NOTIFY_SOCKET: path }, scheduler, logger());
    expect(received()).toBe(undefined);
    manager.ready();
    expect(received()).toBe('READY=1');
    manager.stopping();
    expect(received()).toBe('STOPPING=1');
    expect(lines).toEqual(['notifying init daemon', 'successfully notified init daemon']);
  });

  it('hears twice in the time it watches for', () => {
    const environment = { NOTIFY_SOCKET: path, WATCHDOG_USEC: '3000000' };
    connectServiceManager(environment, scheduler, logger()).ready();
    expect([received(), received(), everyMs]).toEqual(['READY=1', undefined, 1500]);
    tick();
    expect(received()).toBe('WATCHDOG=1');
  });

  it('hears nothing of the sort when it watches another process, or none', () => {
    const other = { NOTIFY_SOCKET: path, WATCHDOG_USEC: '3000000', WATCHDOG_PID: '1' };
    for (const environment of [other, { NOTIFY_SOCKET: path, WATCHDOG_USEC: '' }]) {
      connectServiceManager(environment, scheduler, logger()).ready();
    }
    expect(everyMs).toBe(0);
  });

  it('that cannot be reached is said so in the log, and nothing else happens', () => {
    const environment = { NOTIFY_SOCKET: join(folder, 'none') };
    connectServiceManager(environment, scheduler, logger()).ready();
    expect(lines).toEqual([
      'notifying init daemon',
      `failed to notify systemd: sendto ${folder}/none: no such file or directory`,
    ]);
    lines = [];
    connectServiceManager({}, scheduler, logger()).ready();
    expect(lines).toEqual([]);
  });
});

describe('the journal', () => {
  it('gets a line as an entry with its priority', () => {
    const output = new JournalOutput(path, '/usr/bin/etcd', (line) => lines.push(line));
    expect(received()).toBe('');
    const line = '{"level":"warn","caller":"node/node.ts","msg":"x"}';
    output.write(`${line}\n`);
    const entry = fieldsOf(received() ?? '');
    expect(entry).toEqual({
      PRIORITY: '4',
      PACKAGE: 'node',
      SYSLOG_IDENTIFIER: 'etcd',
      MESSAGE: line,
    });
  });

  it('gets the beginning of a line that is too long for it', () => {
    const output = new JournalOutput(path, 'etcd', (line) => lines.push(line));
    received();
    output.write(`{"level":"info","msg":"${'x'.repeat(1_000_000)}"}\n`);
    expect(received()?.length).toBeGreaterThan(JOURNAL_MESSAGE_BYTES_MAX);
    expect(lines).toEqual([]);
  });

  it('that has gone leaves lines to standard error', () => {
    const output = new JournalOutput(path, 'etcd', (line) => lines.push(line));
    receiver.close();
    output.write('{"level":"info","msg":"x"}\n');
    expect(lines).toEqual(['{"level":"info","msg":"x"}\n']);
    receiver = new DatagramReceiver(path);
  });

  it('that is not there refuses the start', () => {
    expect(() => new JournalOutput(join(folder, 'none'), 'etcd', () => undefined)).toThrow();
  });
});

/** Name, length in eight bytes, value; texts here are ASCII. */
function fieldsOf(entry: string): Record<string, string> {
  const fields: Record<string, string> = {};
  let rest = entry;
  while (rest !== '') {
    const name = rest.slice(0, rest.indexOf('\n'));
    const length = rest.charCodeAt(name.length + 1);
    const begin = name.length + 9;
    fields[name] = rest.slice(begin, begin + length);
    rest = rest.slice(begin + length + 1);
  }
  return fields;
}
