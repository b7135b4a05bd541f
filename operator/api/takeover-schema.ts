// The schemas and validation rules of spec.bootstrap.takeover and status.takeover.

import {
  LIST_ITEMS_MAX,
  MESSAGE_LENGTH_MAX,
  REPLICAS_MAX,
  TAKEOVER_RECORDS_MAX,
} from './limits.ts';
import { objectName } from './pod-schema.ts';
import type { Rule } from './rule.ts';
import { flag, list, record, type Schema, text, whole } from './schema.ts';

const secretRef = (description: string): Schema =>
  record(description, { name: objectName('Name.') }, { required: ['name'] });

export const TAKEOVER_SCHEMA: Schema = record(
  'A running etcd, the source, that the members join and then replace. Its fields may be changed later.',
  {
    endpoints: list(
      'Client URLs of the source, one for each member, as the operator and the Pods reach them.',
      text('A URL with its port.', {
        pattern: '^https?://([-A-Za-z0-9_.]+|\\[[0-9a-fA-F:.]+\\]):[0-9]{1,5}/?$',
        maxLength: 300,
      }),
      REPLICAS_MAX,
    ),
    rootSecretRef: secretRef(
      "A Secret with the password of the source's root, under password (default: auth.rootSecretRef).",
    ),
    tlsSecretRef: secretRef(
      'A Secret with tls.crt, tls.key and ca.crt for calls to the source (default: the certificate of tls.client).',
    ),
    stage: text(
      "How far to go. Check changes nothing. Join adds members while the source keeps its majority. HandOver removes the source's members. Abort removes the new ones.",
      { enum: ['Check', 'Join', 'HandOver', 'Abort'], default: 'Check' },
    ),
    services: list(
      'Services in this namespace that clients use. The handover points them at the new members, and the operator keeps them so.',
      text('Name.', { pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', maxLength: 63 }),
      LIST_ITEMS_MAX,
    ),
    notCarried: list(
      'Restrictions of the source that this spec lacks, as the draft found them. Each is an obstacle until accept names it.',
      text('Name of a setting.', { maxLength: 300 }),
      LIST_ITEMS_MAX,
    ),
    accept: list(
      'Differences from the source and costs that you accept, by the names that obstacles give them.',
      text('Name.', { maxLength: 300 }),
      LIST_ITEMS_MAX,
    ),
    removeWhenStopped: flag(
      "Remove each member of the source only after you have stopped it. For members that add themselves again, like Bitnami's.",
    ),
    pinVersion: flag(
      "Keep the source's cluster version, so that its etcd can run on the data again. false takes effect after the handover, and is final.",
      { default: true },
    ),
  },
  { required: ['endpoints'] },
);

const ID = text('Member ID, hexadecimal.', { maxLength: 16 });

export const TAKEOVER_STATUS_SCHEMA: Schema = record(
  'Progress of bootstrap.takeover.',
  {
    phase: text('Phase.', {
      enum: ['Checking', 'Joining', 'Joined', 'HandingOver', 'Done', 'Aborting', 'Aborted'],
    }),
    next: text('What happens next, or what you have to do.', { maxLength: MESSAGE_LENGTH_MAX }),
    checked: flag(
      'In the phase Checking: whether the check is complete and has found no obstacle.',
    ),
    obstacles: list(
      'What the check has found, or the comparison of access before the handover.',
      record(
        'An obstacle.',
        {
          check: text('What was checked, like Version or Quota.'),
          message: text('The problem and its remedy.', { maxLength: MESSAGE_LENGTH_MAX }),
          fromPod: flag('Whether it was found from the position of a member.'),
        },
        { required: ['check', 'message'] },
      ),
      TAKEOVER_RECORDS_MAX,
    ),
    source: list(
      'Recorded members of the source. The handover removes no others.',
      record(
        'A member.',
        {
          id: ID,
          name: text('Name in the member list.'),
          peerURL: text('First peer URL.', { maxLength: 512 }),
          state: text('Last observed state.', { enum: ['Leader', 'Healthy', 'Silent', 'Removed'] }),
          returned: text('Time at which it added itself again during the handover.', {
            maxLength: 32,
          }),
        },
        { required: ['id', 'name', 'peerURL', 'state'] },
      ),
      TAKEOVER_RECORDS_MAX,
    ),
    removedIDs: list(
      'IDs that members of the source had before their removal.',
      ID,
      TAKEOVER_RECORDS_MAX,
    ),
    replicas: whole('Last spec.replicas above 0, which applies while hibernation waits.'),
    lastEviction: text('Time at which something else last removed a new member.', {
      maxLength: 32,
    }),
    keepsTokens: flag(
      "Whether the operator logs in as root and has not added its own user, which would end every client's JWT.",
    ),
    pinnedVersion: text('Highest cluster version that the members allow, like 3.5.', {
      maxLength: 16,
    }),
  },
  { required: ['phase'] },
);

const has = (spec: string): string => `(has(${spec}.bootstrap) && has(${spec}.bootstrap.takeover))`;

export const TAKEOVER_RULES: readonly Rule[] = [
  {
    scope: 'spec',
    path: 'spec.bootstrap.takeover',
    cel: `!${has('self')} || (size(self.bootstrap.takeover.endpoints) > 0 && !has(self.bootstrap.restore))`,
    message: 'takeover needs at least one endpoint, and excludes restore',
    holds: ({ spec: { bootstrap: { takeover, restore } = {} } }) =>
      takeover === undefined || (takeover.endpoints?.length > 0 && restore === undefined),
  },
  {
    scope: 'object',
    path: 'spec.bootstrap.takeover',
    cel: `${has('self.spec')} == ${has('oldSelf.spec')} || (has(self.status) && has(self.status.takeover) && self.status.takeover.phase == 'Done')`,
    message:
      'takeover is set when the EtcdCluster is created, and stays until it is Done: to stop it, set its stage to Abort',
    holds: ({ spec, status }, old) => {
      const isSet = spec.bootstrap?.takeover !== undefined;
      if (status?.takeover !== undefined) return isSet || status.takeover.phase === 'Done';
      return old === undefined || isSet === (old.spec.bootstrap?.takeover !== undefined);
    },
  },
];
