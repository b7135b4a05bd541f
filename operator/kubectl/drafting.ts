// What the parts of a takeover's draft share: the request, and what they leave to the user.

import { type Json, listAt, recordAt } from '../kube/decode.ts';
import type { SecretKey, SourceSettings } from './source-settings.ts';

export interface DraftRequest {
  readonly name: string;
  readonly namespace: string;
  readonly statefulSet: Json;
  readonly settings: SourceSettings;
  /** All of the namespace. */
  readonly services: readonly Json[];
  /** All NetworkPolicies of the namespace. */
  readonly policies?: readonly Json[] | 'forbidden';
  readonly operatorNamespace?: string;
  /** Empty if not given. */
  readonly rootSecret: string;
}

export interface Drafting extends DraftRequest {
  readonly notes: string[];
  readonly copies: Map<string, Record<string, SecretKey>>;
  /** The names for takeover.notCarried. */
  readonly lost: string[];
}

/** Records a restriction that the new members will lack. */
export function lose({ notes, lost }: Drafting, name: string, why: string): void {
  lost.push(name);
  notes.push(`Not carried over, and an obstacle until you accept it: ${name} (${why}).`);
}

export function sourceLabels({ statefulSet }: DraftRequest): Json {
  return recordAt(statefulSet, 'spec', 'template', 'metadata', 'labels');
}

/** Evaluates a label selector of Kubernetes. An empty one selects everything. */
export function selects(selector: Json, labels: Json): boolean {
  const holds = ({ key, operator, values }: Json): boolean => {
    const value = labels[String(key)];
    const isIn = Array.isArray(values) && values.includes(value);
    if (operator === 'In' || operator === 'NotIn') return isIn === (operator === 'In');
    return (value !== undefined) === (operator === 'Exists');
  };
  return (
    Object.entries(recordAt(selector, 'matchLabels')).every(([key, is]) => labels[key] === is) &&
    listAt(selector, 'matchExpressions').every(holds)
  );
}
