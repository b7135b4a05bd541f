// `etcdctl member replace`, which etcd does not have. A member that has lost its log has lost its
// promises, so it returns as a learner with a new ID. Each step is recorded in the data directory,
// and running the command again continues an interrupted replacement.

import { existsSync, statSync } from 'node:fs';
import type { EtcdClient } from '../../client/client.ts';
import { isEtcdError } from '../../lib/base/errors.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import type { Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { moveSync } from '../../lib/process/durable-files.ts';
import { writeOut } from '../../lib/process/output.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import { decodeMetadata } from '../../lib/proto/gen/etcdserver.ts';
import type { Member, MemberAddResponse } from '../../lib/proto/gen/rpc.ts';
import { formatId } from '../../server/cluster/member.ts';
import { type DataPaths, dataPaths } from '../../server/storage/data-dir.ts';
import {
  type ReplacementRecord,
  readReplacement,
  writeReplacement,
} from '../../server/storage/disk-records.ts';
import type { DiskFile } from '../../server/storage/file-system.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { isStoreLocked } from '../../server/storage/rocks/opening/generation-directory.ts';
import { RecordType } from '../../server/storage/wal/record-encoder.ts';
import { RecordReader } from '../../server/storage/wal/record-reader.ts';
import { listSegments } from '../../server/storage/wal/segment-name.ts';
import { setLogAside } from '../../server/storage/wal/set-log-aside.ts';
import { errorText } from '../failure.ts';
import { withSession } from '../global-flags.ts';
import { REPLACE_TRIES, REPLACE_WAIT_MS } from '../limits.ts';

export async function replaceMember(invocation: Invocation): Promise<void> {
  const { args, flags } = invocation;
  const [name] = args;
  if (name === undefined || name === '' || args.length > 1)
    throw badArgs('member replace needs one member name');
  const paths = dataPaths(flags.text('data-dir'), flags.text('wal-dir'));
  const { dataDir } = paths;
  if (statSync(dataDir, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw badArgs('--data-dir must name the data directory of the member, which has to exist');
  }
  await withSession(invocation, async ({ client }) => {
    const { header, members } = await client.cluster
      .memberList({ linearizable: true })
      .catch((error: unknown) => {
        throw refusal(`no quorum of the other members answers (${errorText(error)})`);
      });
    const old = members.find((member) => member.name === name);
    const record = recordFor(
      paths,
      { name, clusterId: formatId(header?.clusterId ?? 0n) },
      members,
    );
    if (old !== undefined) await refuseIfRunning(client, old, paths);
    writeReplacement(dataDir, record);
    if (old !== undefined) await patiently(() => client.cluster.memberRemove(old.id));
    const isAdded = (member: Member): boolean =>
      member.name === '' &&
      member.isLearner &&
      member.peerUrls.some((url) => record.peerUrls.includes(url));
    const add = (): Promise<MemberAddResponse> =>
      client.cluster.memberAdd(record.peerUrls, { isLearner: true });
    const newId = formatId((members.find(isAdded) ?? (await patiently(add)).member)?.id ?? 0n);
    writeReplacement(dataDir, { ...record, newId });
    writeOut(
      `Member ${record.oldId} replaced by learner ${newId} in cluster ${record.clusterId}\n`,
    );
    if (ownerOfLog(paths) !== newId) setFilesAside(paths, record.oldId);
    writeOut(`Start ${name} with its usual flags to complete the replacement\n`);
  });
}

function recordFor(
  paths: DataPaths,
  { name, clusterId }: Pick<ReplacementRecord, 'name' | 'clusterId'>,
  members: readonly Member[],
): ReplacementRecord {
  const found = readReplacement(paths.dataDir);
  const begun = found?.name === name && found.clusterId === clusterId ? found : undefined;
  const [old, twin] = members.filter((member) => member.name === name);
  if (twin !== undefined) throw refusal(`several members are named ${name}`);
  if (old === undefined) {
    if (begun === undefined) throw refusal(`the cluster has no member named ${name}`);
    return begun;
  }
  const oldId = formatId(old.id);
  const owner = ownerOfLog(paths) ?? oldId;
  if (owner !== oldId)
    throw refusal(`${paths.wal} belongs to member ${owner}, but ${name} is ${oldId}`);
  const otherPeerUrls = members.flatMap((member) => (member === old ? [] : member.peerUrls));
  const wasVoter = begun?.wasVoter ?? !old.isLearner;
  return { name, clusterId, oldId, peerUrls: old.peerUrls, wasVoter, newId: '', otherPeerUrls };
}

/** While the member is down, the linearizable list proves that the others have a quorum. */
async function refuseIfRunning(
  client: EtcdClient,
  member: Member,
  paths: DataPaths,
): Promise<void> {
  const answers = member.clientUrls.map((endpoint) =>
    client.maintenance.status({ endpoint, timeoutMs: REPLACE_WAIT_MS }).catch(() => undefined),
  );
  const isAnswering = (await Promise.all(answers)).some(
    (status) => status?.header?.memberId === member.id,
  );
  if (isAnswering || (await isStoreLocked(paths.rocks)))
    throw refusal(`${member.name} is running: stop it first`);
}

/** The member ID at the start of the log; undefined where that cannot be read. */
function ownerOfLog({ wal }: DataPaths): string | undefined {
  let file: DiskFile | undefined;
  try {
    const [first] = listSegments(NODE_FILE_SYSTEM, wal, SILENT_LOGGER);
    file = NODE_FILE_SYSTEM.open(`${wal}/${first?.name}`, 'read');
    const reader = new RecordReader(file, { crc: 0, isLast: false, checked: true });
    while (reader.type !== RecordType.metadata) if (reader.next() !== 'record') return undefined;
    return formatId(decodeMetadata(reader.bytes.subarray(reader.dataStart, reader.dataEnd)).nodeId);
  } catch {
    return undefined;
  } finally {
    file?.close();
  }
}

function setFilesAside({ member, wal }: DataPaths, oldId: string): void {
  if (!wal.startsWith(`${member}/`)) setLogAside(wal);
  const kept = `${member}.replaced-${oldId}`;
  if (existsSync(member) && !existsSync(kept)) moveSync(member, kept);
  if (existsSync(kept)) writeOut(`The old files are in ${kept}\n`);
}

/** A cluster refuses changes until its members have been connected for five seconds. */
async function patiently<T>(change: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await change();
    } catch (error) {
      if (!isEtcdError(error) || error.code !== 'unhealthy' || tries === REPLACE_TRIES) throw error;
      await sleep(REPLACE_WAIT_MS);
    }
  }
}

function refusal(reason: string): ExitError {
  return new ExitError(Exit.error, `${reason}; nothing was changed`);
}
