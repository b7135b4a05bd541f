// Finds the fields in use that the previous release lacks. Its CRDs would silently drop them.

import { isJson, type Json, recordAt } from '../kube/decode.ts';

export const PREVIOUS_RELEASE = '0.8.0';

/**
 * The fields that this release added, each with the harm that its loss would do. A field has none
 * if it affects neither access nor stored data. test/release/added-fields.test.ts checks the list.
 */
export const ADDED_FIELDS: Readonly<Record<string, string | undefined>> = {
  'EtcdCluster.spec.service.trafficDistribution': undefined,
};

export interface LostField {
  /** The field and its object, such as `spec.audit of the EtcdCluster main`. */
  readonly place: string;
  readonly harm: string | undefined;
}

export function lostFields(kind: string, object: Json): readonly LostField[] {
  const owner = `${kind} ${recordAt(object, 'metadata')['name']}`;
  return Object.entries(ADDED_FIELDS).flatMap(([field, harm]) => {
    const [itsKind, ...path] = field.split('.');
    const isLost = itsKind === kind && isInUse(object, path);
    return isLost ? { place: `${path.join('.')} of the ${owner}`, harm } : [];
  });
}

function isInUse(value: unknown, [name, ...rest]: readonly string[]): boolean {
  if (Array.isArray(value))
    return value.some((each) => name === undefined || isInUse(each, [name, ...rest]));
  if (name !== undefined) return isJson(value) && isInUse(value[name], rest);
  return value !== undefined && value !== null && value !== false;
}
