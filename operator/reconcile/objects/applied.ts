// Computes the Applied condition: which objects are missing or differ from what the operator wrote,
// and why. Only writes that the current plan still needs are considered.
import type { ConditionDraft } from '../../api/conditions.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import type { Action, ActionKind } from '../../model/action.ts';
import { refusedPod } from '../checks/pod-dry-run.ts';
import { isContested, outcomeOf } from '../view/outcomes.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';

/**
 * Writes that the cluster needs to match its spec. Cleanup is not included and may finish later.
 */
const NEEDED: ReadonlySet<ActionKind> = new Set([
  'createMember',
  'createClaim',
  'createPod',
  'patchPod',
  'applyService',
  'applyBudget',
  'issueCertificate',
  'createLogin',
  'applyCertificate',
]);

interface Obstacle {
  readonly reason: ConditionReason;
  readonly text: string;
}

/** `wanted` holds all actions of the plan, including deferred ones. */
export function evaluateApplied(view: ClusterView, wanted: readonly Action[]): ConditionDraft {
  const obstacles = wanted.flatMap((action) => obstacleTo(view, action) ?? []);
  const refused = refusedPod(view);
  if (refused !== undefined) obstacles.push({ reason: 'PodRefused', text: refused });
  const [first] = obstacles;
  if (first === undefined) {
    return { type: 'Applied', status: 'True', reason: 'AllApplied', message: '' };
  }
  const message = [...new Set(obstacles.map(({ text }) => text))].join('; ');
  return { type: 'Applied', status: 'False', reason: first.reason, message };
}

function obstacleTo({ observed }: ClusterView, action: Action): Obstacle | undefined {
  // volume-expansion.ts reports failed expansions, and roll.ts reports halted upgrades.
  if (['growClaim', 'checkPod', 'maintain'].includes(action.kind)) return undefined;
  const outcome = outcomeOf(observed.outcomes, action);
  if (outcome === undefined) return undefined;
  const { object, refusal } = outcome;
  if (refusal?.isForeign === true) return { reason: 'NameTaken', text: refusal.message };
  if (refusal !== undefined) {
    return { reason: 'WriteRefused', text: `${object}: ${refusal.message}` };
  }
  // A Pod that must be created repeatedly is failing, which is reported for its member instead.
  if (action.kind === 'createPod' || !isContested(outcome)) return undefined;
  const text = action.event.message.replace(/^restored /, '');
  return { reason: 'Contested', text: `changed repeatedly: ${text}` };
}

/** Keeps the cluster from being reported as Converged while a required object is not applied. */
export function untilApplied(step: Step, wanted: readonly Action[], applied: ConditionDraft): Step {
  if (step.reason !== 'Converged') return step;
  if (applied.status === 'False') {
    return { ...step, reason: applied.reason, message: applied.message, isMoving: false };
  }
  const needed = wanted.find(({ kind, isRoutine }) => NEEDED.has(kind) && isRoutine !== true);
  if (needed === undefined) return step;
  return { ...step, reason: 'Repairing', message: needed.event.message, isMoving: true };
}
