// The type, derived names and validation of EtcdUser (etcd-ts.io/v1alpha1).

import { OPERATOR_USER, ROOT } from './auth.ts';
import type { API_VERSION } from './etcd-cluster.ts';
import type { EtcdUserSpec, EtcdUserStatus } from './gen/etcd-user.ts';
import { fingerprint } from './hash.ts';
import type { ObjectMeta } from './meta.ts';
import { parseQuantity } from './quantity.ts';
import { checkSchema, type Problem } from './schema.ts';
import { RESERVED_KEY_MESSAGE, RESERVED_KEYS, USER_SPEC_SCHEMA } from './user-schema.ts';

export interface EtcdUser {
  readonly apiVersion: typeof API_VERSION;
  readonly kind: 'EtcdUser';
  readonly metadata: ObjectMeta;
  readonly spec: EtcdUserSpec;
  readonly status?: EtcdUserStatus;
}

export type PermissionSpec = NonNullable<EtcdUserSpec['permissions']>[number];

export const USER_FINALIZER = 'etcd-ts.io/user';

const OWN_SECRET_MESSAGE =
  'the operator creates a Secret of this name itself; rename yours, or set spec.secretName in a new EtcdUser';

export function wantedUsername({ metadata, spec }: EtcdUser): string {
  return spec.username ?? metadata.name;
}

/** The name in etcd, which has a suffix if a deleted user had the wanted one (usernames.ts). */
export function usernameOf(user: EtcdUser): string {
  const [wanted, recorded] = [wantedUsername(user), user.status?.username];
  return recorded?.startsWith(`${wanted}~`) ? recorded : wanted;
}

export function userSecretName({ metadata, spec }: EtcdUser): string {
  return spec.secretName ?? `${metadata.name}-etcd`;
}

/** Empty for a certificate that names no user. */
export function commonNameOf(user: EtcdUser): string {
  return user.spec.certificate?.omitCommonName === true ? '' : usernameOf(user);
}

/**
 * The user's Certificate of cert-manager, and the Secret of that. It depends on the UID, so that no
 * user gets the certificate of an earlier one with its name.
 */
export function userRequestName({ metadata, spec }: EtcdUser): string {
  return `${spec.clusterName}-user-${fingerprint(metadata.uid)}`;
}

export function validateUser(user: EtcdUser): readonly Problem[] {
  const shape = checkSchema(USER_SPEC_SCHEMA, user.spec, 'spec');
  if (shape.length > 0) return shape;
  const username = usernameOf(user);
  const isReserved = username === ROOT || username === OPERATOR_USER;
  const message = `${username} is a user that the operator keeps for the whole cluster`;
  return [
    ...tenancyProblems(user.spec),
    ...(isReserved ? [{ path: 'spec.username', message }] : []),
    ...(user.spec.passwordSecret?.name === userSecretName(user)
      ? [{ path: 'spec.passwordSecret', message: OWN_SECRET_MESSAGE }]
      : []),
    ...(user.spec.secretKeys ?? []).flatMap(({ name }, index) =>
      RESERVED_KEYS.includes(name)
        ? [{ path: `spec.secretKeys[${index}]`, message: RESERVED_KEY_MESSAGE }]
        : [],
    ),
    ...(user.spec.permissions ?? []).flatMap(({ prefix, key, rangeEnd }, index) =>
      (prefix === undefined) === (key === undefined) ||
      (rangeEnd !== undefined && key === undefined)
        ? [{ path: `spec.permissions[${index}]`, message: 'it has either prefix or key' }]
        : [],
    ),
  ];
}

function tenancyProblems({
  limits,
  quotas = [],
  permissions = [],
}: EtcdUserSpec): readonly Problem[] {
  const problems = sizeProblems('spec.limits.bytesPerSecond', limits?.bytesPerSecond);
  const writable = permissions.flatMap(({ prefix, access }) =>
    access === 'read' ? [] : (prefix ?? []),
  );
  for (const [index, { prefix, maxBytes, maxKeys }] of quotas.entries()) {
    const path = `spec.quotas[${index}]`;
    problems.push(...sizeProblems(`${path}.maxBytes`, maxBytes));
    if (maxBytes === undefined && maxKeys === undefined)
      problems.push({ path, message: 'needs maxBytes or maxKeys' });
    // A typing error would leave the user without a quota, or limit another tenant.
    if (!writable.some((granted) => prefix.startsWith(granted))) {
      problems.push({
        path: `${path}.prefix`,
        message: 'must be within a prefix that the user may write',
      });
    }
  }
  return problems;
}

function sizeProblems(path: string, quantity: string | undefined): Problem[] {
  const isValid = quantity === undefined || (parseQuantity(quantity) ?? 0) > 0;
  return isValid ? [] : [{ path, message: 'must be more than 0 and less than 8Pi' }];
}
