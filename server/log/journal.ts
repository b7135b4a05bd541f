// Implements --log-outputs=systemd/journal with journald's native protocol, mapping levels to
// priorities. Undeliverable lines are written to standard error. etcd:
// client/pkg/logutil/zap_journal.go; systemd: JOURNAL_NATIVE_PROTOCOL.

import { basename, dirname } from 'node:path';
import { UnixDatagrams } from '../../lib/process/unix-datagram.ts';

/** Maximum size of a journal message. A datagram holds about 200 kB, and more would need a file. */
export const JOURNAL_MESSAGE_BYTES_MAX: number = 128 * 1024;

export const JOURNAL_SOCKET = '/run/systemd/journal/socket';

/** syslog(3): debug 7, info 6, warning 4, error 3, critical 2. */
const PRIORITIES: Readonly<Record<string, number>> = {
  debug: 7,
  info: 6,
  warn: 4,
  error: 3,
  fatal: 2,
};

/** One entry for each line; lines are JSON objects with level and caller. */
export class JournalOutput {
  readonly #socket: UnixDatagrams;
  readonly #program: string;
  readonly #fallback: (line: string) => void;

  /** Throws if nothing listens at `path`. */
  constructor(path: string, program: string, fallback: (line: string) => void) {
    this.#socket = new UnixDatagrams(path);
    this.#program = basename(program);
    this.#fallback = fallback;
    // Probe for journald with an empty entry, which it discards.
    this.#socket.send(new Uint8Array());
  }

  write(line: string): void {
    const { level, caller }: { level?: unknown; caller?: unknown } = JSON.parse(line);
    try {
      this.#socket.send(
        Buffer.concat([
          field('PRIORITY', String(PRIORITIES[String(level)] ?? PRIORITIES['info'])),
          field('PACKAGE', dirname(String(caller))),
          field('SYSLOG_IDENTIFIER', this.#program),
          field('MESSAGE', cut(line.trimEnd())),
        ]),
      );
    } catch {
      this.#fallback(line);
    }
  }
}

/** Encodes a field in the binary-safe form: name, length, value. */
function field(name: string, value: string): Buffer {
  const bytes = Buffer.from(value);
  const length = Buffer.alloc(8);
  length.writeBigUInt64LE(BigInt(bytes.length));
  return Buffer.concat([Buffer.from(`${name}\n`), length, bytes, Buffer.from('\n')]);
}

function cut(message: string): string {
  const bytes = Buffer.from(message);
  if (bytes.length <= JOURNAL_MESSAGE_BYTES_MAX) return message;
  return `${bytes.toString('utf8', 0, JOURNAL_MESSAGE_BYTES_MAX)}...`;
}
