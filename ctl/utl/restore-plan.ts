// Derives a restored cluster's members from the flags of `etcdutl snapshot restore`, with etcd's
// validation. etcd: server/config/config.go VerifyBootstrap, client/pkg/types/urlsmap.go.
import { addressOf, urlsWithout } from '../../lib/base/address.ts';
import { normalizeUrls, splitInitialCluster } from '../../lib/base/member-urls.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { BootstrapError, initialCluster } from '../../server/cluster/bootstrap.ts';
import type { Member } from '../../server/cluster/member.ts';

export interface RestoreFlags {
  readonly name: string;
  readonly initialCluster: string;
  readonly initialClusterToken: string;
  readonly peerUrls: string;
}

/** A new cluster, and which of its members the directory is for. */
export interface RestorePlan {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** Ascending by id. */
  readonly members: readonly Member[];
  /** The log position and removed members of a cluster that keeps its ID. */
  readonly continued?: {
    readonly index: number;
    readonly term: number;
    readonly removedIds: readonly bigint[];
  };
}

/** Throws ExitError for flags that contradict each other. */
export function planRestore(flags: RestoreFlags): RestorePlan {
  const { name } = flags;
  const own = normalizeUrls(flags.peerUrls.split(','));
  const urlsOf = new Map(
    [...splitInitialCluster(flags.initialCluster)].map(([member, urls]) => [
      member,
      normalizeUrls(urls),
    ]),
  );
  const listed = urlsOf.get(name);
  if (listed === undefined) {
    const shown = JSON.stringify(name);
    throw refused(`couldn't find local name ${shown} in the initial cluster configuration`);
  }
  checkSameUrls(name, own, listed);
  checkNoDuplicates(flags.initialCluster, [...urlsOf.values()].flat());
  const initial = [...urlsOf].map(([member, peerUrls]) => ({ name: member, peerUrls }));
  try {
    const { clusterId, members } = initialCluster(initial, flags.initialClusterToken);
    const memberId = members.find((member) => member.name === name)?.id ?? 0n;
    return { clusterId, memberId, members };
  } catch (error) {
    if (!(error instanceof BootstrapError)) throw error;
    throw refused(error.message);
  }
}

function checkSameUrls(name: string, own: readonly string[], listed: readonly string[]): void {
  const missing = urlsWithout(listed, own);
  if (missing.length > 0) {
    const shown = missing.map((url) => `${name}=${url}`).join(',');
    throw refused(
      `--initial-cluster has ${shown} but missing from --initial-advertise-peer-urls=${own.join(',')}`,
    );
  }
  const extra = urlsWithout(own, listed);
  if (extra.length > 0) {
    const shown = own.map((url) => `${name}=${url}`).join(',');
    throw refused(
      `--initial-advertise-peer-urls has ${extra.join(',')} but missing from --initial-cluster=${shown}`,
    );
  }
}

function checkNoDuplicates(text: string, urls: readonly string[]): void {
  if (new Set(urls.map(addressOf)).size === urls.length) return;
  throw refused(`initial cluster ${text} has duplicate url`);
}

function refused(message: string): ExitError {
  return new ExitError(Exit.error, message);
}
