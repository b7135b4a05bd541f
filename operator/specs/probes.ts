// A member's probes. They use the metrics port, which needs no certificate and has no client load.
//
// Liveness and startup use /livez, which reads only the local store: a member without a quorum is
// alive, and restarting it would not help. Readiness uses /readyz, which needs a linearizable read,
// so an isolated member is removed from the Services. etcd:
// server/etcdserver/api/etcdhttp/health.go.
import type { Probe } from '../api/kube-objects.ts';

const alive = { path: '/livez', port: 'metrics' };

/** Half an hour: replaying a long log or receiving a big snapshot is no reason to start over. */
export const STARTUP_PROBE: Probe = {
  httpGet: alive,
  periodSeconds: 5,
  timeoutSeconds: 5,
  failureThreshold: 360,
};

/** Two minutes: a stalled disk has time to recover, and a hung process is restarted. */
export const LIVENESS_PROBE: Probe = {
  httpGet: alive,
  periodSeconds: 15,
  timeoutSeconds: 15,
  failureThreshold: 8,
};

export const READINESS_PROBE: Probe = {
  httpGet: { path: '/readyz', port: 'metrics' },
  periodSeconds: 5,
  timeoutSeconds: 5,
  failureThreshold: 3,
};
