// The three kinds of steps of a takeover: it works, waits for the user's word, or is blocked.

import { type Action, normal } from '../../model/action.ts';
import type { SourceMember } from '../view/source.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

export function working(message: string, ...actions: readonly Action[]): Step {
  return { actions, reason: 'TakingOver', message };
}

export function awaitUser(message: string): Step {
  return { actions: [], reason: 'TakeoverWaiting', message, isMoving: false };
}

export function blocked(message: string, ...actions: readonly Action[]): Step {
  return { actions, reason: 'TakeoverBlocked', message, isMoving: false };
}

export function pluginCommand({ context }: ClusterView, verb: string): string {
  return `kubectl etcd-ts takeover ${verb} ${context.name} -n ${context.namespace}`;
}

export function acceptAdvice(name: string): string {
  return `add ${name} to spec.bootstrap.takeover.accept`;
}

export function transfer(from: MemberView | SourceMember, to: MemberView | SourceMember): Step {
  const message = `transferring leadership from ${from.name} to ${to.name}`;
  const ids = { leaderId: from.listed?.id ?? '', targetId: to.listed?.id ?? '' };
  return working(message, { kind: 'moveLeader', ...ids, event: normal('LeaderMoved', message) });
}
