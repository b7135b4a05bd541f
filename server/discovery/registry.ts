// Defines the keys under which new members register, and selects the first to register, up to the
// configured cluster size. Pure. etcd: server/etcdserver/api/v3discovery.

const PREFIX = '/_etcd/registry';

export interface RegistryKeys {
  readonly size: string;
  /** Without a slash at its end, as in etcd. */
  readonly members: string;
  readonly own: string;
}

/** etcd joins the parts as a path: a token's slashes at its ends are lost. */
export function registryKeys(token: string, memberId: bigint): RegistryKeys {
  const cluster = joinPath(PREFIX, token);
  const members = `${cluster}/members`;
  return { size: `${cluster}/_config/size`, members, own: `${members}/${memberId.toString(16)}` };
}

function joinPath(...parts: readonly string[]): string {
  const kept: string[] = [];
  for (const part of parts.join('/').split('/')) {
    if (part === '..') kept.pop();
    else if (part !== '' && part !== '.') kept.push(part);
  }
  return `/${kept.join('/')}`;
}

/** Parses the cluster size. Returns undefined unless it is a positive integer. */
export function parseClusterSize(text: string): number | undefined {
  const size = /^\+?\d+$/.test(text) ? Number(text) : 0;
  return size > 0 && Number.isSafeInteger(size) ? size : undefined;
}

interface RegisteredMember {
  readonly key: string;
  /** name=url,name=url */
  readonly pairs: string;
  readonly createRevision: number;
}

export class RegisteredMembers {
  /** In the order in which they registered. */
  readonly #members: RegisteredMember[] = [];

  get count(): number {
    return this.#members.length;
  }

  /** Adds a member, or returns etcd's message for why the entry is ignored. */
  add(key: string, value: string, createRevision: number): string | undefined {
    const pairs = value.trim();
    if (!pairs.includes('=')) return 'invalid peer info returned from discovery service';
    if (this.#members.some((member) => member.key === key)) {
      return 'found duplicate peer from discovery service';
    }
    this.#members.push({ key, pairs, createRevision });
    this.#members.sort((a, b) => a.createRevision - b.createRevision);
    return undefined;
  }

  /** True when `size` others registered before the member with this key. */
  isFullFor(key: string, size: number): boolean {
    const first = this.#members.slice(0, size);
    return first.length === size && !first.some((member) => member.key === key);
  }

  /** The selected members, in --initial-cluster format. */
  initialCluster(size: number): string {
    return this.#members
      .slice(0, size)
      .map((member) => member.pairs)
      .join(',');
  }
}
