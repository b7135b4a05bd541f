// Goal: what an API server sends is read as the planner expects it. Method: Pods as kubelets report
// them. A failure means a planner that takes a sick Pod for a healthy one.
import { describe, expect, it } from 'vitest';
import { decodeCluster, decodeMember, decodePod } from '../../../operator/kube/decode.ts';

const METADATA = { name: 'main-a', namespace: 'db', uid: 'u1', managedFields: [{ manager: 'x' }] };

function statusOf(status: unknown): unknown {
  return decodePod({ metadata: METADATA, spec: {}, status }).status;
}

describe('a Pod', () => {
  it('is ready by its condition', () => {
    const conditions = [{ type: 'Ready', status: 'True' }];
    expect(statusOf({ phase: 'Running', conditions })).toEqual({ phase: 'Running', ready: true });
    expect(statusOf({ phase: 'Running' })).toEqual({ phase: 'Running', ready: false });
    expect(statusOf(undefined)).toEqual({ phase: 'Unknown', ready: false });
  });

  it('gives the reason of a failing restore between its back-offs, until it succeeds', () => {
    const lastState = { terminated: { exitCode: 1, message: 'no such bucket' } };
    const withState = (state: unknown) =>
      statusOf({ phase: 'Pending', initContainerStatuses: [{ name: 'backup', state, lastState }] });
    for (const state of [lastState, { running: {} }]) {
      expect(withState(state)).toHaveProperty('problem', expect.stringContaining('no such bucket'));
    }
    expect(withState({ terminated: { exitCode: 0 } })).not.toHaveProperty('problem');
  });

  it('says why it does not run', () => {
    const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
    expect(statusOf({ phase: 'Pending', conditions })).toMatchObject({ unschedulable: true });
    const containerStatuses = [
      { name: 'sidecar', restartCount: 9 },
      {
        name: 'etcd',
        restartCount: 2,
        ready: false,
        state: { waiting: { reason: 'CrashLoopBackOff' } },
        lastState: { terminated: { reason: 'OOMKilled' } },
      },
    ];
    expect(statusOf({ phase: 'Running', containerStatuses })).toMatchObject({
      container: {
        restartCount: 2,
        ready: false,
        waitingReason: 'CrashLoopBackOff',
        lastTerminationReason: 'OOMKilled',
      },
    });
  });

  it.each([
    [
      'no node',
      {
        conditions: [
          {
            type: 'PodScheduled',
            status: 'False',
            reason: 'Unschedulable',
            message: '0/3 nodes are available',
          },
        ],
      },
      'Unschedulable: 0/3 nodes are available',
    ],
    [
      'an image',
      {
        containerStatuses: [
          {
            name: 'etcd',
            state: { waiting: { reason: 'ErrImagePull', message: 'manifest unknown' } },
          },
        ],
      },
      'ErrImagePull: manifest unknown',
    ],
    [
      'an init container',
      {
        initContainerStatuses: [{ name: 'x', state: { waiting: { reason: 'ErrImagePull' } } }],
        containerStatuses: [{ name: 'etcd', state: { waiting: { reason: 'PodInitializing' } } }],
      },
      'ErrImagePull',
    ],
    [
      'its end',
      {
        containerStatuses: [
          {
            name: 'etcd',
            state: { waiting: { reason: 'CrashLoopBackOff' } },
            lastState: { terminated: { exitCode: 2 } },
          },
        ],
      },
      'CrashLoopBackOff: exit code 2',
    ],
    [
      'a restore that is refused',
      {
        initContainerStatuses: [
          {
            name: 'backup',
            state: { waiting: { reason: 'CrashLoopBackOff' } },
            lastState: { terminated: { exitCode: 1, message: 'the archive ends at noon' } },
          },
        ],
      },
      'container backup failed with exit code 1: the archive ends at noon',
    ],
    [
      'its kubelet',
      { phase: 'Failed', reason: 'OutOfcpu', message: 'no room' },
      'OutOfcpu: no room',
    ],
    [
      'nothing',
      {
        phase: 'Running',
        containerStatuses: [{ name: 'etcd', state: { waiting: { reason: 'ContainerCreating' } } }],
      },
      undefined,
    ],
  ])('that is held up by %s says so in the words of Kubernetes', (_by, status, problem) => {
    expect(decodePod({ metadata: METADATA, spec: {}, status }).status?.problem).toBe(problem);
  });

  it('that has not passed its startup probe is starting', () => {
    const state = { running: { startedAt: '2026-01-01T00:00:00Z' } };
    const starting = (started: boolean): unknown =>
      statusOf({ containerStatuses: [{ name: 'etcd', state, started }] });
    expect(starting(false)).toMatchObject({ container: { startingSince: '2026-01-01T00:00:00Z' } });
    expect(starting(true)).not.toHaveProperty('container.startingSince');
  });

  it('is kept without managedFields', () => {
    expect(decodePod({ metadata: METADATA, spec: {} }).metadata).not.toHaveProperty(
      'managedFields',
    );
  });
});

describe('objects', () => {
  it('of a list get their kind', () => {
    expect(decodeCluster({ metadata: METADATA })).toMatchObject({
      apiVersion: 'etcd-ts.io/v1alpha1',
      kind: 'EtcdCluster',
      spec: {},
    });
  });

  it.each([[null], [{}], [{ metadata: { name: 'a' } }], ['text']])('like %j are refused', (raw) => {
    expect(() => decodeCluster(raw)).toThrow();
  });

  it('that are members without a cluster are refused', () => {
    expect(() => decodeMember({ metadata: METADATA, spec: {} })).toThrow('without a cluster');
  });
});

it('the end of the backup container is read while a sidecar keeps its Pod running', () => {
  const containerStatuses = [
    { name: 'istio-proxy', state: { running: {} } },
    { name: 'backup', state: { terminated: { exitCode: 0, message: '{}' } } },
  ];
  const { status } = decodePod({
    metadata: { name: 'one', uid: 'p' },
    status: { phase: 'Running', containerStatuses },
  });
  expect(status).toMatchObject({ phase: 'Running', agentExitCode: 0, report: '{}' });
});
