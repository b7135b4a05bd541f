// Implements `etcdctl lock`. etcd: lock_command.go.

import { Mutex } from '../../client/lock.ts';
import { Session as ClientSession } from '../../client/session.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { runChild } from '../child-process.ts';
import { intFlag } from '../flag-specs.ts';
import { type Session, withPatientSession } from '../global-flags.ts';
import { untilInterrupted, whenAborted, withCleanupLimit } from '../interrupt.ts';
import { getPrinter } from '../print/keys.ts';

export const lockCommand: Command = {
  use: 'lock <lockname> [exec-command arg1 arg2 ...]',
  short: 'Acquires a lock until interrupted, or while a command runs',
  group: Group.concurrency,
  flags: [intFlag('ttl', 'TTL of the session in seconds', 10)],
  run,
};

async function run(invocation: Invocation): Promise<void> {
  const [name, ...command] = invocation.args;
  if (name === undefined) {
    throw badArgs('lock takes a lock name argument and an optional command to execute');
  }
  const ttlSeconds = invocation.flags.int('ttl');
  await withPatientSession(invocation, (session) =>
    untilInterrupted(async (signal) => {
      const lease = await ClientSession.open(session.client, { ttlSeconds, signal });
      const mutex = new Mutex(lease, name);
      await withCleanupLimit(mutex.lock({ signal }), signal, session.timeout);
      if (command.length > 0) await runLocked(session, mutex, command);
      else await holdLock({ session, lease, mutex, signal });
    }),
  );
}

async function runLocked(
  session: Session,
  mutex: Mutex,
  command: readonly string[],
): Promise<void> {
  const end = await runChild(command, {
    ETCD_LOCK_KEY: mutex.key,
    ETCD_LOCK_REV: String(mutex.header?.revision ?? 0),
  });
  await mutex.unlock(session.timeout);
  if (end.kind === 'failed') throw new ExitError(Exit.error, end.reason);
  if (end.exitCode !== 0) throw new ExitError(end.exitCode, `exit status ${end.exitCode}`);
}

async function holdLock({
  session,
  lease,
  mutex,
  signal,
}: {
  readonly session: Session;
  readonly lease: ClientSession;
  readonly mutex: Mutex;
  readonly signal: AbortSignal;
}): Promise<void> {
  const response = await session.client.kv.get(mutex.key, { signal });
  if (response.kvs.length === 0) throw new ExitError(Exit.error, 'lock lost on init');
  session.display.show(getPrinter, response);
  await Promise.race([whenAborted(signal), lease.done]);
  if (!signal.aborted) throw new ExitError(Exit.error, 'session expired');
  await mutex.unlock(session.timeout);
}
