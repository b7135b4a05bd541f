// Saves a snapshot to a file, which gets its final name only when it is complete. etcd:
// client/v3/snapshot.

import { createHash } from 'node:crypto';
import { type FileHandle, rm } from 'node:fs/promises';
import type { EtcdClient } from '../../client/client.ts';
import { BACKUP_PROBE_KEY } from '../../lib/base/backup-probe.ts';
import { equalBytes } from '../../lib/base/bytes.ts';
import { GrpcStatus } from '../../lib/base/errors.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { publishFile } from '../../lib/process/durable-files.ts';
import { failureText, isCallFailure } from '../failure.ts';
import { CONFIRM_TIMEOUT_MS, SNAPSHOT_WRITE_BYTES } from '../limits.ts';
import { openPartFile } from '../part-file.ts';
import { humanSize } from '../print/go-text.ts';
import { Progress } from '../progress.ts';

const SHA256_BYTES = 32;
const SECTOR_BYTES = 512;

/** The statuses of a wrong or missing credential. */
const REFUSALS: readonly number[] = [
  GrpcStatus.invalidArgument,
  GrpcStatus.permissionDenied,
  GrpcStatus.unauthenticated,
];

interface SaveRequest {
  readonly client: EtcdClient;
  readonly endpoint: string;
  readonly path: string;
  readonly timeout: { readonly timeoutMs?: number };
}

/**
 * A member that is cut off still gives a snapshot, of old data. It answers a linearizable read only
 * once it has all that a quorum has acknowledged, also under an alarm and behind a gRPC proxy.
 * Throws ExitError, or the refusal of the caller that the snapshot would get too.
 */
export async function confirmCurrent(
  client: EtcdClient,
  endpoint: string,
  timeoutMs: number = CONFIRM_TIMEOUT_MS,
): Promise<void> {
  try {
    await client.kv.get(BACKUP_PROBE_KEY, { countOnly: true, timeoutMs });
  } catch (cause) {
    if (!isCallFailure(cause) || REFUSALS.includes(cause.status)) throw cause;
    const message =
      `${endpoint} did not confirm with a quorum that its data is current: ${failureText(cause)}; ` +
      'if the member runs, etcdctl snapshot save --consistency=s saves the data that it has';
    throw new ExitError(Exit.interrupted, message, { cause });
  }
}

/** Returns the storage version, which servers report since 3.6. */
export async function saveFile({ client, endpoint, path, timeout }: SaveRequest): Promise<string> {
  const { path: partPath, handle: file } = await openPartFile(path, Exit.interrupted);
  try {
    logLine('info', 'created temporary db file', { path: partPath });
    logLine('info', 'fetching snapshot', { endpoint });
    const startMs = Date.now();
    const progress = new Progress('fetching snapshot', 'bytes');
    const copied = copyParts(client, file, { timeout, progress });
    const { version, sizeBytes } = await copied.finally(() => progress.end());
    await file.close();
    const took = `${(Date.now() - startMs) / 1000}s`;
    const size = humanSize(sizeBytes);
    logLine('info', 'fetched snapshot', { endpoint, size, took, 'etcd-version': version });
    await publishFile(partPath, path);
    logLine('info', 'saved', { path });
    return version;
  } finally {
    await file.close();
    await rm(partPath, { force: true });
  }
}

/** Writes the parts to the file and checks that they end with their hash. */
async function copyParts(
  client: EtcdClient,
  file: FileHandle,
  how: { readonly timeout: { readonly timeoutMs?: number }; readonly progress: Progress },
): Promise<{ readonly version: string; readonly sizeBytes: number }> {
  const hash = createHash('sha256');
  let version = '';
  let sizeBytes = 0;
  let tail: Uint8Array = new Uint8Array();
  let parts: Uint8Array[] = [];
  let writtenBytes = 0;
  const write = async (): Promise<void> => {
    const held = Buffer.concat([tail, ...parts]);
    // Unlike `write`, this cannot succeed with only some of the bytes written.
    const written = file.appendFile(held.subarray(tail.length));
    // The hash covers all but the last bytes, whichever parts they come in.
    const cut = Math.max(held.length - SHA256_BYTES, 0);
    hash.update(held.subarray(0, cut));
    [tail, parts, writtenBytes] = [held.subarray(cut), [], sizeBytes];
    await written;
  };
  for await (const part of client.maintenance.snapshot(how.timeout)) {
    if (sizeBytes === 0) how.progress.expect(part.blob.length + Number(part.remainingBytes));
    how.progress.add(part.blob.length);
    version = version === '' ? part.version : version;
    sizeBytes += part.blob.length;
    parts.push(part.blob);
    if (sizeBytes - writtenBytes >= SNAPSHOT_WRITE_BYTES) await write();
  }
  await write();
  if (sizeBytes % SECTOR_BYTES !== SHA256_BYTES) {
    throw new ExitError(Exit.interrupted, `sha256 checksum not found [bytes: ${sizeBytes}]`);
  }
  if (!equalBytes(tail, hash.digest())) {
    throw new ExitError(Exit.interrupted, 'sha256 checksum of the snapshot does not match');
  }
  return { version, sizeBytes };
}
