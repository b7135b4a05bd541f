// The rule for the keys of labels, annotations and node selectors. Its expression is attached to
// each map and not to the whole spec: the API server validates only the fields that an update
// changes, so a stored cluster with an invalid key can still be scaled and edited.
import type { EtcdClusterSpec } from './etcd-cluster.ts';
import type { StringMap } from './meta.ts';
import type { Rule } from './rule.ts';
import { KEY_PATTERN, KEY_RULE } from './schema.ts';

const MAPS = [
  ['pod', 'labels'],
  ['pod', 'annotations'],
  ['pod', 'nodeSelector'],
  ['service', 'labels'],
  ['service', 'annotations'],
  ['memberServices', 'labels'],
  ['memberServices', 'annotations'],
  ['storage', 'labels'],
  ['storage', 'annotations'],
] as const;

type Place = (typeof MAPS)[number];

const KEY = new RegExp(KEY_PATTERN);

export const KEY_RULES: readonly Rule[] = MAPS.map((place) => ({
  scope: 'field',
  path: `spec.${place.join('.')}`,
  cel: KEY_RULE.rule,
  message: KEY_RULE.message,
  holds: ({ spec }) => Object.keys(mapAt(spec, place) ?? {}).every((key) => KEY.test(key)),
}));

function mapAt(spec: EtcdClusterSpec, [part, field]: Place): StringMap | undefined {
  const maps: Partial<Record<Place[1], StringMap>> | undefined = spec[part];
  return maps?.[field];
}
