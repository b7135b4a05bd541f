// The structural schema of EtcdMember.
import { LEAVE_REASONS, MEMBER_PHASES } from './etcd-member.ts';
import { flag, record, type Schema, text, whole } from './schema.ts';

const SPEC: Schema = record(
  'Identity of the member.',
  {
    clusterName: text('Name of its EtcdCluster.'),
    seed: flag('First member of a new cluster.', { default: false }),
    adopted: flag('Recreated for an existing volume.'),
  },
  {
    required: ['clusterName'],
    'x-kubernetes-validations': [{ rule: 'self == oldSelf', message: 'spec is immutable' }],
  },
);

const STATUS: Schema = record('Last observed state of the member.', {
  phase: text('Phase of its life cycle.', { enum: [...MEMBER_PHASES] }),
  memberID: text('Member ID, hexadecimal.', { maxLength: 16 }),
  volumeUID: text('UID of the volume with its data.', { maxLength: 64 }),
  image: text('Image that it restarts with while an upgrade waits for its backup.', {
    maxLength: 1024,
  }),
  booted: flag('Whether it has ever answered, so that its volume has data.'),
  verified: flag('Whether it has passed the checks of a takeover, and waits as a learner.'),
  answeredContainer: text(
    'Pod UID and restart count of the last container that answered before it passed its startup probe.',
    { maxLength: 80 },
  ),
  phaseSince: text('Time of the last change of phase.', { maxLength: 32 }),
  unhealthySince: text(
    'Time since which it has been unhealthy, moved forward by each pause of the timer.',
    { maxLength: 32 },
  ),
  timerPausedAt: text('Time since which its downtime does not count towards a replacement.', {
    maxLength: 32,
  }),
  nodeName: text('Node on which it last answered.', { maxLength: 253 }),
  failingWith: text('Configuration hash and image of the Pod with which it became unhealthy.', {
    maxLength: 1100,
  }),
  appliedIndex: { ...whole('Last entry it had applied at that time.'), format: 'int64' },
  leaveReason: text('Reason for its removal.', { enum: [...LEAVE_REASONS] }),
  removed: flag('Whether it was removed from the member list.'),
  forcedFor: text('Time of the recovery in which it was started with --force-new-cluster.', {
    maxLength: 32,
  }),
});

export const MEMBER_SCHEMA: Schema = {
  type: 'object',
  description: 'A member of an EtcdCluster. Created by the operator; do not edit.',
  required: ['spec'],
  properties: {
    apiVersion: { type: 'string', description: 'etcd-ts.io/v1alpha1.' },
    kind: { type: 'string', description: 'EtcdMember.' },
    metadata: { type: 'object' },
    spec: SPEC,
    status: STATUS,
  },
};
