// The interface to a member's host: the etcd command, an embedding program or a test. The host
// handles signals, exits and other process-wide concerns.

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
  /** The clock for lease and token expiry. It may jump ahead without timing out calls. */
  readonly expiryClock: Clock;
  /** The member cannot continue. The host must exit or halt the member before returning. */
  readonly onFatal: (error: unknown) => void;
  /** Starts the member again, to repair its store. Undefined where the host cannot do that. */
  readonly restart?: (() => void) | undefined;
  /** The member was removed from its cluster and has stopped. */
  readonly onRemoved: () => void;
  /** Called once the parts are built and the member can be stopped. */
  readonly onBuilt?: (member: MemberParts) => void;
  /** All listeners are open; calls wait until the member has joined a quorum. */
  readonly onListening?: () => void;
  readonly onStopping?: () => void;
  /** For tests: intercepts the calls to a service. */
  readonly wrapService?: (table: ServiceTable) => ServiceTable;
  /** For tests: false drops raft's messages to that member, and requests forwarded to it. */
  readonly reaches?: (memberId: bigint) => boolean;
}

/** The clock and scheduler that most parts use. */
export function timeOf({ scheduler }: MemberHost): { clock: Clock; scheduler: Scheduler } {
  return { clock: SYSTEM_CLOCK, scheduler };
}
