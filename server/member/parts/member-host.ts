// What a member needs of whatever runs it: the etcd command, a program that embeds it, or a test.
// Signals, exits and all else that concerns the whole process are on the host's side.

import type { Clock } from '../../../lib/base/clock.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { ServiceTable } from '../../rpc/grpc/types.ts';
import type { StorageOptions } from '../boot/open-storage.ts';
import type { MemberParts } from './member-parts.ts';
import type { MemberStorage } from './member-storage.ts';

export interface MemberHost {
  /** Throws StartError. */
  readonly openStorage: (options: StorageOptions) => Promise<MemberStorage>;
  /** Runs all of the member's repeating tasks; some end only with the scheduler. */
  readonly scheduler: Scheduler;
  /** By which leases and tokens expire. It may jump ahead without timing any call out. */
  readonly expiryClock: Clock;
  /** The member cannot go on: the host ends the process, or halts the member, before it returns. */
  readonly onFatal: (error: unknown) => void;
  /** Starts the member again, to repair its store. Undefined where the host cannot do that. */
  readonly restart?: (() => void) | undefined;
  /** The member was removed from its cluster and has stopped. */
  readonly onRemoved: () => void;
  /** The parts are there: from now on there is something to stop. */
  readonly onBuilt?: (member: MemberParts) => void;
  /** All listeners are open; calls wait until the member has joined a quorum. */
  readonly onListening?: () => void;
  readonly onStopping?: () => void;
  /** For tests: stands between clients and a service. */
  readonly wrapService?: (table: ServiceTable) => ServiceTable;
  /** For tests: false drops raft's messages to that member, and requests forwarded to it. */
  readonly reaches?: (memberId: bigint) => boolean;
}

/** Time as most parts take it. */
export function timeOf({ scheduler }: MemberHost): { clock: Clock; scheduler: Scheduler } {
  return { clock: SYSTEM_CLOCK, scheduler };
}
