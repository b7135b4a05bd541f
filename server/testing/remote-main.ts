// The entry point of a worker thread or child process that runs a test member. It executes commands
// from remote-member.ts and exits with the test's process.
import { parentPort } from 'node:worker_threads';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { LocalMember } from './local-member.ts';
import type { Order, Report } from './remote-member.ts';

const member = new LocalMember({
  debug: forward('debug'),
  info: forward('info'),
  warn: forward('warn'),
  error: forward('error'),
  fatal: forward('fatal'),
});

if (parentPort === null) process.once('disconnect', () => process.exit(0));
(parentPort ?? process).on('message', (order: Order) => void carryOut(order));

async function carryOut({ id, method, args }: Order): Promise<void> {
  try {
    send({ kind: 'result', id, value: await Reflect.apply(member[method], member, args) });
  } catch (error) {
    const name = error instanceof Error ? error.name : 'Error';
    send({ kind: 'error', id, name, message: messageOf(error) });
  }
}

function forward(level: keyof Logger): Logger['info'] {
  return (message, fields = {}) => {
    const text = JSON.stringify(fields, (_name, value: unknown) =>
      value instanceof Error || typeof value === 'bigint' ? String(value) : value,
    );
    send({ kind: 'log', level, message, fields: JSON.parse(text) });
  };
}

function send(report: Report): void {
  if (parentPort === null) process.send?.(report);
  else parentPort.postMessage(report);
}
