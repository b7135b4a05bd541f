// Executes the actions of a plan in order. A failure ends the action's chain, or all actions if it
// has none. Completed actions and refused writes each get an Event, and are recorded for the next
// plan.

import { messageOf } from '../../lib/base/message-of.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { type Action, type EventText, isMemberAction, warning } from '../model/action.ts';
import type { MemberEndpoint } from '../model/observed.ts';
import type { Outcomes, Refusal } from '../model/outcome.ts';
import { withAttempt } from '../reconcile/view/failures.ts';
import { objectOf, withOutcome } from '../reconcile/view/outcomes.ts';
import { KUBE_ACTION_DEADLINE_MS, MEMBERSHIP_CHANGE_DEADLINE_MS } from './limits.ts';
import type { ControllerClock, KubePort, MemberPort } from './ports.ts';
import { refusalOf } from './refusal.ts';

/** Go etcd reads its whole database for a hash: 8 GiB at 50 MiB a second. */
const VERIFY_DEADLINE_MS = 180_000;

export interface RoundPorts {
  readonly kube: KubePort;
  readonly member: MemberPort;
  readonly clock: ControllerClock;
}

/** The signals that end a round. */
export interface RoundSignals {
  /** The controller is stopping: start no new request or action. */
  readonly stopping: AbortSignal;
  /** Cancels actions in progress. */
  readonly ending: AbortSignal;
  /** Awaits a call to members. If it is slow, the round releases its worker to another cluster. */
  readonly awaitMembers: <T>(asked: Promise<T>) => Promise<T>;
}

export interface Work {
  readonly cluster: EtcdCluster;
  readonly endpoints: readonly MemberEndpoint[];
  readonly actions: readonly Action[];
  readonly outcomes: Outcomes;
  readonly signals: RoundSignals;
}

export interface Execution {
  readonly acts: number;
  readonly outcomes: Outcomes;
  readonly failure?: { readonly action: string; readonly cause: unknown };
}

export async function execute(ports: RoundPorts, work: Work): Promise<Execution> {
  const { cluster, signals } = work;
  const ended = new Set<string>();
  let { outcomes } = work;
  let acts = 0;
  let failure: Execution['failure'];
  for (const action of work.actions) {
    if (signals.stopping.aborted) break;
    const { chain } = action;
    if (chain !== undefined && ended.has(chain)) continue;
    let found: string | undefined;
    try {
      found = await perform(ports, work, action);
    } catch (cause) {
      failure ??= { action: action.kind, cause };
      if (signals.stopping.aborted) break;
      const refusal = refusalOf(cause);
      const error = refusal?.message ?? messageOf(cause);
      outcomes = withAttempt(outcomes, action, { nowMs: ports.clock.nowMs(), error });
      if (refusal !== undefined) {
        outcomes = withOutcome(outcomes, action, { nowMs: ports.clock.nowMs(), refusal });
        const event = refusalEvent(action, refusal);
        if (event !== undefined) ports.kube.recordEvent(cluster, event);
      }
      if (chain === undefined) break;
      ended.add(chain);
      continue;
    }
    acts += 1;
    // A promotion that the server defers is not a failure, but it explains a wait.
    const error = action.kind === 'memberPromote' ? found : undefined;
    outcomes = withAttempt(outcomes, action, { nowMs: ports.clock.nowMs(), error });
    outcomes = withOutcome(outcomes, action, { nowMs: ports.clock.nowMs() });
    if (!isQuestion(action)) ports.kube.recordEvent(cluster, eventOf(action, found));
  }
  return { acts, outcomes, ...(failure === undefined ? {} : { failure }) };
}

async function perform(ports: RoundPorts, work: Work, action: Action): Promise<string | undefined> {
  const { cluster, endpoints, signals } = work;
  if (action.kind === 'recordEvent') return undefined;
  // If the request was withdrawn meanwhile, the operator would shut itself out. The finalizer is
  // there already, so this write only fails if the cached cluster is outdated.
  if (action.kind === 'changeAuth' && action.change.call === 'enable')
    await perform(ports, work, { kind: 'addFinalizer', event: action.event });
  const signal = AbortSignal.any([signals.ending, ports.clock.deadline(deadlineOf(action))]);
  if (isMemberAction(action)) {
    return await signals.awaitMembers(ports.member.perform(endpoints, action, signal));
  }
  return await ports.kube.perform(cluster, action, signal);
}

function deadlineOf(action: Action): number {
  if (action.kind === 'maintain' && action.work.kind === 'verify') return VERIFY_DEADLINE_MS;
  return isMemberAction(action) ? MEMBERSHIP_CHANGE_DEADLINE_MS : KUBE_ACTION_DEADLINE_MS;
}

/** Includes the action's result: a member's report, or the repair of a modified object. */
function eventOf(action: Action, found: string | undefined): EventText {
  if (found === undefined) return action.event;
  if (!isMemberAction(action)) return warning('ObjectRestored', found);
  return { ...action.event, message: `${action.event.message}: ${found}` };
}

/** Fences and dry runs change nothing. The action that they guard has the event. */
function isQuestion(action: Action): boolean {
  return (action.kind === 'patchMember' && action.isFence === true) || action.kind === 'checkPod';
}

function refusalEvent(action: Action, { message, isForeign }: Refusal): EventText | undefined {
  if (isForeign) return warning('NameTaken', message);
  const object = objectOf(action);
  const template =
    action.refusal ??
    (object === undefined ? undefined : warning('WriteRefused', `${object} was not written`));
  return template === undefined
    ? undefined
    : { ...template, message: `${template.message}: ${message}` };
}
