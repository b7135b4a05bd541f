// The interface to a member's host: the etcd command, an embedding program or a test. The host
// handles signals, exits and other process-wide concerns.

import type { Clock } from '../../../lib/base/clock.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { ServerConfig } from '../../config/config.ts';
import type { RaftOptions } from '../../raft/config.ts';
import type { ServiceTable } from '../../rpc/grpc/types.ts';
import type { DataDirectory } from './disk-ports.ts';
import type { EdgeContext, MemberEdges } from './member-edges.ts';
import type { MemberParts } from './member-parts.ts';
import type { MemberStorage } from './member-storage.ts';
import type { StorageOptions } from './storage-options.ts';

export interface MemberHost {
  /** Throws StartError. */
  readonly openStorage: (options: StorageOptions) => Promise<MemberStorage>;
  /** Undefined for a member in memory, which has nothing to scrub or repair. */
  readonly openDirectory?: ((config: ServerConfig) => DataDirectory) | undefined;
  readonly openEdges: (context: EdgeContext) => Promise<MemberEdges>;
  readonly registry: MetricRegistry;
  readonly clock: Clock;
  /** A whole number below `limit`. */
  readonly random: (limit: number) => number;
  /** Runs all of the member's repeating tasks; some end only with the scheduler. */
  readonly scheduler: Scheduler;
  /** The clock for lease and token expiry. It may jump ahead without timing out calls. */
  readonly expiryClock: Clock;
  /** The member cannot continue. The host must exit or halt the member before returning. */
  readonly onFatal: (error: unknown) => void;
  /** Starts the member again, to repair its store. Undefined where the host cannot. */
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
  /** For the simulator: called before each component starts or stops. */
  readonly onStep?: (name: string) => void;
  /** For the simulator: small limits make Raft's flow control work in pieces. */
  readonly raftLimits?: Pick<RaftOptions, 'maxSizePerMessageBytes' | 'maxInflightMessages'>;
}

/** The parts of a host that runs in real time. */
export function realHost(): Pick<MemberHost, 'registry' | 'clock' | 'random'> {
  const random = (limit: number): number => Math.floor(Math.random() * limit);
  return { registry: new MetricRegistry(), clock: SYSTEM_CLOCK, random };
}

/** The clock and scheduler that most parts use. */
export function timeOf({ clock, scheduler }: MemberHost): Pick<MemberHost, 'clock' | 'scheduler'> {
  return { clock, scheduler };
}
