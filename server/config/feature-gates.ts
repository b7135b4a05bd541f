// Parses --feature-gates ("A=true,B=false") and lists etcd 3.7's gates with their stages. etcd:
// server/features/etcd_features.go, pkg/featuregate/feature_gate.go.

import { maybeGoBool } from '../../lib/base/go-number.ts';
import type { FeatureGates } from './config.ts';

type Stage = 'ALPHA' | 'BETA';

interface Gate {
  readonly field: keyof FeatureGates;
  readonly stage: Stage;
  readonly enabled: boolean;
}

/** The gates by command-line name. */
export const FEATURE_GATES: Readonly<Record<string, Gate>> = {
  CompactHashCheck: { field: 'compactHashCheck', stage: 'ALPHA', enabled: false },
  FastLeaseKeepAlive: { field: 'fastLeaseKeepAlive', stage: 'BETA', enabled: true },
  InitialCorruptCheck: { field: 'initialCorruptCheck', stage: 'ALPHA', enabled: false },
  LeaseCheckpoint: { field: 'leaseCheckpoint', stage: 'ALPHA', enabled: false },
  LeaseCheckpointPersist: { field: 'leaseCheckpointPersist', stage: 'ALPHA', enabled: false },
  PriorityRequest: { field: 'priorityRequest', stage: 'ALPHA', enabled: false },
  SetMemberLocalAddr: { field: 'setMemberLocalAddr', stage: 'ALPHA', enabled: false },
  StopGRPCServiceOnDefrag: { field: 'stopGrpcServiceOnDefrag', stage: 'ALPHA', enabled: false },
  TxnModeWriteWithSharedBuffer: {
    field: 'txnModeWriteWithSharedBuffer',
    stage: 'BETA',
    enabled: true,
  },
};

/** Groups set all gates of a stage that are not set individually. */
const GROUPS: Readonly<Record<string, Stage>> = { AllAlpha: 'ALPHA', AllBeta: 'BETA' };

/** Every gate and group under its own name, for the metric that lists them. */
export function featureStates(
  gates: FeatureGates,
): readonly { readonly name: string; readonly stage: Stage; readonly enabled: boolean }[] {
  return [
    { name: 'AllAlpha', stage: 'ALPHA', enabled: gates.allAlpha },
    { name: 'AllBeta', stage: 'BETA', enabled: gates.allBeta },
    ...Object.entries(FEATURE_GATES).map(([name, { field, stage }]) => {
      return { name, stage, enabled: gates[field] };
    }),
  ];
}

export type FeatureGatesResult =
  | { readonly kind: 'gates'; readonly gates: FeatureGates }
  | { readonly kind: 'error'; readonly message: string };

/** The state of every gate after applying a text such as "A=true,B=false". */
export function parseFeatureGates(text: string): FeatureGatesResult {
  const named = new Map<string, boolean>();
  for (const part of text.split(',')) {
    if (part === '') continue;
    const separator = part.indexOf('=');
    const name = (separator < 0 ? part : part.slice(0, separator)).trim();
    if (separator < 0) return { kind: 'error', message: `missing bool value for ${name}` };
    const valueText = part.slice(separator + 1).trim();
    const value = maybeGoBool(valueText);
    if (value === undefined) {
      const reason = `strconv.ParseBool: parsing "${valueText}": invalid syntax`;
      return { kind: 'error', message: `invalid value of ${name}=${valueText}, err: ${reason}` };
    }
    if (!Object.hasOwn(FEATURE_GATES, name) && !Object.hasOwn(GROUPS, name)) {
      return { kind: 'error', message: `unrecognized feature gate: ${name}` };
    }
    named.set(name, value);
  }
  return { kind: 'gates', gates: resolve(named) };
}

/**
 * Merges the values of a repeated flag. etcd: a repeated group has no effect, because its gates are
 * already set.
 */
export function joinFeatureGates(earlier: string, later: string): string {
  const nameOf = (part: string): string => part.split('=')[0]?.trim() ?? '';
  const settled = earlier
    .split(',')
    .map(nameOf)
    .filter((name) => Object.hasOwn(GROUPS, name));
  return [earlier, ...later.split(',').filter((part) => !settled.includes(nameOf(part)))].join(',');
}

function resolve(named: ReadonlyMap<string, boolean>): FeatureGates {
  const isEnabled = (name: string): boolean => {
    const gate = FEATURE_GATES[name];
    const group = gate?.stage === 'ALPHA' ? 'AllAlpha' : 'AllBeta';
    return named.get(name) ?? named.get(group) ?? gate?.enabled ?? false;
  };
  return {
    allAlpha: named.get('AllAlpha') ?? false,
    allBeta: named.get('AllBeta') ?? false,
    stopGrpcServiceOnDefrag: isEnabled('StopGRPCServiceOnDefrag'),
    initialCorruptCheck: isEnabled('InitialCorruptCheck'),
    compactHashCheck: isEnabled('CompactHashCheck'),
    txnModeWriteWithSharedBuffer: isEnabled('TxnModeWriteWithSharedBuffer'),
    leaseCheckpoint: isEnabled('LeaseCheckpoint'),
    leaseCheckpointPersist: isEnabled('LeaseCheckpointPersist'),
    setMemberLocalAddr: isEnabled('SetMemberLocalAddr'),
    fastLeaseKeepAlive: isEnabled('FastLeaseKeepAlive'),
    priorityRequest: isEnabled('PriorityRequest'),
  };
}

/** Lines that describe the gates in --help. */
export function featureGateUsage(): readonly string[] {
  const groups = Object.entries(GROUPS).map(
    ([name, stage]) => `${name}=true|false (${stage} - default=false)`,
  );
  const gates = Object.entries(FEATURE_GATES).map(
    ([name, gate]) => `${name}=true|false (${gate.stage} - default=${gate.enabled})`,
  );
  return [...groups, ...gates];
}
