// Keeps the outcomes of the operator's writes for each cluster, in memory only. The planner needs
// them, and no object records them.
import type { ClusterKey } from '../model/observed.ts';
import type { Outcomes } from '../model/outcome.ts';

interface Entry {
  readonly uid: string;
  readonly outcomes: Outcomes;
}

const NOTHING: Outcomes = new Map();

export class Journal {
  readonly #entries: Map<string, Entry> = new Map();

  /** `uid` is the EtcdCluster's, so that a new cluster of the same name starts empty. */
  read(key: ClusterKey, uid: string): Outcomes {
    const entry = this.#entries.get(keyText(key));
    return entry?.uid === uid ? entry.outcomes : NOTHING;
  }

  write(key: ClusterKey, uid: string, outcomes: Outcomes): void {
    if (outcomes.size === 0) this.#entries.delete(keyText(key));
    else this.#entries.set(keyText(key), { uid, outcomes });
  }

  /** Called when the cluster is deleted. */
  forget(key: ClusterKey): void {
    this.#entries.delete(keyText(key));
  }
}

export function keyText({ namespace, name }: ClusterKey): string {
  return `${namespace}/${name}`;
}
