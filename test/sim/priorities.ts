// Tells members the scenario's leader priorities, as the peer headers do.

import { electionTimeoutMs } from './sim-process.ts';
import type { SimWorld } from './sim-world.ts';

export function startPriorities({ scenario, machines, bootListeners }: SimWorld): void {
  if (scenario.priorities.length === 0) return;
  bootListeners.add(({ machine, parts: { raft, node }, scheduler }) => {
    const announce = (): void => {
      for (const [at, { id }] of machines.entries())
        raft.priorities.set(id, scenario.priorities[at]);
    };
    // Like Go etcd, a member without a priority knows of none and never asks to lead.
    if (scenario.priorities[machines.indexOf(machine)] === undefined)
      node.leadership.followPriority = () => undefined;
    else {
      announce();
      scheduler.every(electionTimeoutMs(scenario), announce);
    }
  });
}
