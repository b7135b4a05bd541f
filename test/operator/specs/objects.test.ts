// Goal: the objects are what Kubernetes, etcd and the rules of the operator want. Method: build
// them for small and for full specifications and look at what matters. A failure means a Pod that
// is refused, restarted or joined in a wrong way.

import { describe, expect, it } from 'vitest';
import { environmentName } from '../../../lib/base/flag-variable.ts';
import { RELEASE } from '../../../lib/base/release.ts';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { EtcdClusterSpec } from '../../../operator/api/etcd-cluster.ts';
import { fingerprint } from '../../../operator/api/hash.ts';
import type { Pod } from '../../../operator/api/kube-objects.ts';
import type { StringMap } from '../../../operator/api/meta.ts';
import { wantedEncryption } from '../../../operator/api/tls.ts';
import { validateCluster } from '../../../operator/api/validation.ts';
import { buildClientService } from '../../../operator/specs/client-service.ts';
import type { ClusterContext } from '../../../operator/specs/context.ts';
import { buildHeadlessService } from '../../../operator/specs/headless-service.ts';
import {
  joiningCluster,
  sealedCluster,
  seedCluster,
} from '../../../operator/specs/initial-cluster.ts';
import { buildMember } from '../../../operator/specs/member.ts';
import { buildMemberService } from '../../../operator/specs/member-service.ts';
import { buildBudget } from '../../../operator/specs/pdb.ts';
import { buildPod, configHash } from '../../../operator/specs/pod.ts';
import { buildClaim, NOT_PRUNED } from '../../../operator/specs/pvc.ts';
import { FLAGS } from '../../../server/config/flag-values.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';

function context(spec: EtcdClusterSpec = {}): ClusterContext {
  const resolved = resolveSpec(spec);
  return {
    name: 'main',
    namespace: 'db',
    uid: 'u1',
    spec: resolved,
    targetVersion: resolved.version,
    encrypted: wantedEncryption(spec),
    opened: [],
    clusterDomain: 'example.org',
  };
}

const place = { cluster: 'main', namespace: 'db', member: 'main-aaaaa' };

function pod(spec: EtcdClusterSpec = {}): Pod {
  return buildPod(context(spec), { place, role: 'none', initialCluster: seedCluster(place) });
}

describe('the Pod', () => {
  it('is restricted, without a token, on a read-only root', () => {
    const { spec } = pod();
    expect(spec.automountServiceAccountToken).toBe(false);
    expect(spec.enableServiceLinks).toBe(false);
    expect(spec.securityContext).toMatchObject({
      runAsNonRoot: true,
      seccompProfile: { type: 'RuntimeDefault' },
    });
    expect(spec.containers[0]?.securityContext).toEqual({
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    });
    expect(pod({ pod: { securityContext: { runAsUser: 7 } } }).spec.securityContext).toMatchObject({
      runAsUser: 7,
      runAsNonRoot: true,
    });
  });

  it('runs etcd with its names and URLs, and reads its initial cluster at each start', () => {
    const container = pod().spec.containers[0];
    expect(container?.command).toEqual(['etcd']);
    expect(container?.args).toEqual([
      '--name=main-aaaaa',
      '--data-dir=/var/lib/etcd/data',
      '--listen-client-urls=http://0.0.0.0:2379',
      '--listen-peer-urls=http://0.0.0.0:2380',
      '--listen-metrics-urls=http://0.0.0.0:2381',
      '--advertise-client-urls=http://main-aaaaa.main-peers.db.svc:2379',
      '--initial-advertise-peer-urls=http://main-aaaaa.main-peers.db.svc:2380',
      '--initial-cluster-token=db-main-u1',
    ]);
    expect(container?.env[0]).toEqual({
      name: 'ETCD_INITIAL_CLUSTER',
      valueFrom: { fieldRef: { fieldPath: "metadata.annotations['etcd-ts.io/initial-cluster']" } },
    });
    expect(container?.image).toBe(`ghcr.io/etcd-ts/etcd-ts:v${RELEASE}`);
  });

  it('takes every option', () => {
    const options = {
      quotaBackendBytes: '2Gi',
      autoCompactionMode: 'periodic',
      autoCompactionRetention: '8h',
      snapshotCount: 5000,
      heartbeatInterval: '200ms',
      electionTimeout: '2s',
      maxRequestBytes: 4096,
      logLevel: 'debug',
      extraArgs: ['--max-learners=2'],
    } as const;
    expect(pod({ options }).spec.containers[0]?.args.slice(8)).toEqual([
      '--quota-backend-bytes=2147483648',
      '--auto-compaction-mode=periodic',
      '--auto-compaction-retention=8h',
      '--snapshot-count=5000',
      '--heartbeat-interval=200',
      '--election-timeout=2000',
      '--max-request-bytes=4096',
      '--log-level=debug',
      '--max-learners=2',
    ]);
  });

  it('archives its log by its environment, and waits for no Secret', () => {
    const s3 = {
      bucket: 'logs',
      prefix: 'main',
      endpoint: 'https://minio:9000',
      credentialsSecretRef: { name: 'keys' },
      caSecretRef: { name: 'ca' },
    };
    const { spec } = pod({ archive: { s3 } });
    const [container] = spec.containers;
    expect(container?.args).toEqual(pod().spec.containers[0]?.args);
    expect(container?.env.slice(2)).toEqual([
      { name: 'ETCD_ARCHIVE_URL', value: 's3://logs/main' },
      { name: 'ETCD_ARCHIVE_S3_ENDPOINT', value: 'https://minio:9000' },
      { name: 'ETCD_ARCHIVE_S3_KEYS_DIR', value: '/etc/etcd-archive/archive-keys' },
      { name: 'ETCD_ARCHIVE_S3_CA_FILE', value: '/etc/etcd-archive/archive-ca/ca.crt' },
      { name: 'ETCD_ARCHIVE_INTERVAL', value: '5s' },
      { name: 'ETCD_ARCHIVE_RETENTION', value: '168h' },
      { name: 'ETCD_ARCHIVE_VERIFY', value: 'true' },
    ]);
    // The server knows them all.
    for (const { name } of container?.env ?? []) {
      expect([...FLAGS.keys()].map(environmentName)).toContain(name);
    }
    expect(spec.volumes.slice(1)).toMatchObject([
      { name: 'archive-keys', secret: { secretName: 'keys', optional: true } },
      { name: 'archive-ca', secret: { secretName: 'ca', optional: true } },
    ]);
    expect(configHash(context({ archive: { s3 } }))).not.toBe(configHash(context()));
  });

  it('keeps the hash of 0.3.0 for an archive with recipients', () => {
    const recipients = ['age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p'];
    const archive = { s3: { bucket: 'logs' }, encryption: { recipients } };
    expect(configHash(context({ archive }))).toBe('687245f7e20f1de0');
  });

  it('leaves out arguments with which a member would no longer start', () => {
    const options = { extraArgs: ['--archive-require-encryption=true'] };
    const client = { auto: true, clientCertAuth: false, crlSecretRef: { name: 'a', key: 'crl' } };
    expect(JSON.stringify(pod({ options, tls: { client } }))).not.toMatch(/require-encr|crl-file/);
  });

  it('has no option that arguments could set past its rules', () => {
    const options = {
      quotaBackendBytes: '2Gi',
      autoCompactionMode: 'revision',
      autoCompactionRetention: '8',
      snapshotCount: 5000,
      heartbeatInterval: '200ms',
      electionTimeout: '2s',
      maxRequestBytes: 4096,
      logLevel: 'debug',
    } as const;
    for (const arg of pod({ options }).spec.containers[0]?.args ?? []) {
      const [problem] = validateCluster(exampleCluster({ options: { extraArgs: [arg] } }));
      expect(problem?.path, arg).toBe('spec.options.extraArgs');
    }
  });

  it('lives without a quorum, and is ready only with one', () => {
    const container = pod().spec.containers[0];
    expect(container?.livenessProbe.httpGet).toEqual({ path: '/livez', port: 'metrics' });
    expect(container?.startupProbe.httpGet.path).toBe('/livez');
    expect(container?.readinessProbe.httpGet.path).toBe('/readyz');
  });

  it('keeps away from its siblings unless told otherwise', () => {
    const { affinity, topologySpreadConstraints } = pod().spec;
    expect(affinity).toHaveProperty('podAntiAffinity');
    expect(topologySpreadConstraints).toMatchObject([{ whenUnsatisfiable: 'ScheduleAnyway' }]);
    const own = pod({ pod: { affinity: {}, topologySpreadConstraints: [] } }).spec;
    expect([own.affinity, own.topologySpreadConstraints]).toEqual([{}, []]);
  });

  it('keeps its own labels and annotations from being overwritten', () => {
    const { metadata } = pod({
      pod: {
        labels: { 'etcd-ts.io/cluster': 'x', team: 'a' },
        annotations: { 'etcd-ts.io/initial-cluster-state': 'new?', note: 'b' },
      },
    });
    expect(metadata.labels).toMatchObject({ 'etcd-ts.io/cluster': 'main', team: 'a' });
    expect(metadata.annotations).toMatchObject({
      'etcd-ts.io/initial-cluster-state': 'new',
      note: 'b',
    });
  });

  it('carries what a user adds beside what the operator sets', () => {
    const volumes = [{ name: 'config', configMap: { name: 'x' } }];
    const volumeMounts = [{ name: 'config', mountPath: '/etc/config' }];
    const given = {
      serviceAccountName: 'etcd',
      automountServiceAccountToken: true,
      schedulerName: 'volcano',
      runtimeClassName: 'gvisor',
      dnsPolicy: 'Default',
      dnsConfig: { searches: ['example.com'] },
      hostAliases: [{ ip: '10.0.0.1', hostnames: ['a'] }],
      initContainers: [{ name: 'wait', image: 'busybox' }],
      terminationGracePeriodSeconds: 90,
    } as const;
    const { spec } = pod({
      pod: {
        ...given,
        volumes,
        volumeMounts,
        env: [{ name: 'GOGC', value: '50' }],
        sidecars: [{ name: 'shipper', image: 'y' }],
        probes: { liveness: { failureThreshold: 20 } },
        containerSecurityContext: { runAsUser: 7 },
      },
    });
    expect(spec).toMatchObject(given);
    expect(spec.volumes.slice(1)).toEqual(volumes);
    const [etcd, sidecar] = spec.containers;
    expect(sidecar).toEqual({ name: 'shipper', image: 'y' });
    expect(etcd.volumeMounts).toEqual([
      { name: 'data', mountPath: '/var/lib/etcd' },
      ...volumeMounts,
    ]);
    expect(etcd.env.at(-1)).toEqual({ name: 'GOGC', value: '50' });
    expect(etcd.livenessProbe).toMatchObject({ failureThreshold: 20, periodSeconds: 15 });
    expect(etcd.securityContext).toMatchObject({ runAsUser: 7, readOnlyRootFilesystem: true });
  });

  it('runs the image of a digest', () => {
    const digest = `sha256:${'0a'.repeat(32)}`;
    const [etcd] = pod({ image: { repository: 'etcd', digest } }).spec.containers;
    expect(etcd.image).toBe(`etcd:v3.7.1@${digest}`);
  });

  it('has a volume that goes with it when asked', () => {
    expect(pod().spec.volumes).toEqual([
      { name: 'data', persistentVolumeClaim: { claimName: 'data-main-aaaaa' } },
    ]);
    expect(pod({ storage: { medium: 'Memory', size: '1Gi' } }).spec.volumes).toEqual([
      { name: 'data', emptyDir: { medium: 'Memory', sizeLimit: '1Gi' } },
    ]);
    expect(pod({ storage: { medium: 'EmptyDir', size: '1Gi' } }).spec.volumes).toEqual([
      { name: 'data', emptyDir: { sizeLimit: '1Gi' } },
    ]);
  });
});

describe('the fingerprint of the configuration', () => {
  it('changes with what the Pod is built from, not with its image or size of volume', () => {
    const before = configHash(context());
    expect(configHash(context({ image: { tag: 'x' }, replicas: 5, version: '3.7.1' }))).toBe(
      before,
    );
    expect(configHash(context({ storage: { size: '9Gi' } }))).toBe(before);
    for (const spec of [
      { options: { snapshotCount: 5 } },
      { resources: { limits: {} } },
      { pod: { labels: { a: 'b' } } },
      { pod: { nodeSelector: { a: 'b' } } },
      { pod: { sidecars: [{ name: 'a', image: 'x' }] } },
      { pod: { terminationGracePeriodSeconds: 60 } },
    ]) {
      expect(configHash(context(spec)), JSON.stringify(spec)).not.toBe(before);
    }
  });
});

/**
 * Each value here is that of clusters that run: another one rolls all their members when the
 * operator is upgraded.
 */
describe('an upgrade of the operator', () => {
  const production: EtcdClusterSpec = {
    replicas: 5,
    options: { quotaBackendBytes: '8Gi', extraArgs: ['--max-concurrent-streams=1000'] },
    resources: { requests: { cpu: '2', memory: '8Gi' }, limits: { memory: '8Gi' } },
    pod: {
      labels: { team: 'a' },
      priorityClassName: 'system-cluster-critical',
      tolerations: [{ key: 'dedicated', operator: 'Equal', value: 'etcd', effect: 'NoSchedule' }],
    },
  };

  // The Vertical Pod Autoscaler resizes all Pods of a custom controller at once, without evictions.
  it('asks for no restart after a resize in place, which would end the quorum', () => {
    expect(pod().spec.containers[0]).not.toHaveProperty('resizePolicy');
  });

  it('leaves the Pods of clusters as they are', () => {
    expect(configHash(context())).toBe('58635d72b01f5dff');
    expect(configHash(context({ storage: { medium: 'Memory', size: '512Mi' } }))).toBe(
      '643dc269722cf597',
    );
    expect(configHash(context(production))).toBe('e4cc28291fd90467');
  });

  it('leaves their Services and claims as they are', () => {
    const hashes = [buildClientService(context()), buildHeadlessService(context())].map(
      ({ metadata }) => metadata.annotations?.['etcd-ts.io/applied-hash'],
    );
    expect(hashes).toEqual(['e3d45c3526211034', '23381e048fd89d6e']);
    // Annotations are added to the claims that exist.
    const { metadata, ...claim } = buildClaim(context(), 'main-aaaaa');
    const { annotations: _, ...rest } = metadata;
    expect(fingerprint({ ...claim, metadata: rest })).toBe('d3ddb1567b8e9590');
  });
});

describe('the initial cluster', () => {
  const peers = [
    { name: 'main-bbbbb', peerUrls: ['http://b:2380'] },
    { name: '', peerUrls: ['http://main-aaaaa.main-peers.db.svc:2380'] },
  ];
  const self = 'main-aaaaa=http://main-aaaaa.main-peers.db.svc:2380';

  it('is new for a seed only', () => {
    expect(Object.values(seedCluster(place))).toEqual([self, 'new']);
    expect(Object.values(sealedCluster(place))).toEqual([self, 'existing']);
    expect(Object.values(joiningCluster(place, peers))).toEqual([
      `${self},main-bbbbb=http://b:2380`,
      'existing',
    ]);
  });
});

describe('the other objects', () => {
  it('Services have the fields of their specification', () => {
    const service = {
      type: 'LoadBalancer',
      loadBalancerClass: 'example.com/x',
      loadBalancerSourceRanges: ['10.0.0.0/8'],
      externalTrafficPolicy: 'Local',
      trafficDistribution: 'PreferClose',
      ipFamilyPolicy: 'PreferDualStack',
      ipFamilies: ['IPv6', 'IPv4'],
    } as const;
    const client = buildClientService(
      context({
        service: {
          ...service,
          nodePort: 30_379,
          labels: { team: 'a', 'etcd-ts.io/cluster': 'other' },
          ports: [{ name: 'shipper', port: 2020 }],
        },
      }),
    );
    expect(client.spec).toMatchObject(service);
    expect(client.metadata.labels).toMatchObject({ team: 'a', 'etcd-ts.io/cluster': 'main' });
    expect(client.spec.ports).toEqual([
      { name: 'client', port: 2379, targetPort: 'client', protocol: 'TCP', nodePort: 30_379 },
      { name: 'shipper', port: 2020, targetPort: 2020, protocol: 'TCP' },
    ]);
    const { ipFamilies, ipFamilyPolicy } = service;
    expect(buildHeadlessService(context({ service })).spec).toMatchObject({
      ipFamilies,
      ipFamilyPolicy,
    });
  });

  it('a member has a Service and a name outside when asked', () => {
    expect(buildMemberService(context(), 'main-aaaaa')).toBeUndefined();
    const memberServices = {
      annotations: { 'external-dns.alpha.kubernetes.io/hostname': '{member}.example.com' },
      advertisedHost: '{member}.example.com',
    };
    const service = buildMemberService(context({ memberServices }), 'main-aaaaa');
    expect(service?.metadata).toMatchObject({
      name: 'main-aaaaa',
      annotations: { 'external-dns.alpha.kubernetes.io/hostname': 'main-aaaaa.example.com' },
    });
    expect(service?.spec).toMatchObject({
      type: 'LoadBalancer',
      selector: { 'etcd-ts.io/cluster': 'main', 'etcd-ts.io/member': 'main-aaaaa' },
    });
    expect(pod({ memberServices }).spec.containers[0].args).toContain(
      '--advertise-client-urls=http://main-aaaaa.main-peers.db.svc:2379,http://main-aaaaa.example.com:2379',
    );
  });

  it('a claim has labels and annotations, and those of the operator', () => {
    const labels = { team: 'a', 'etcd-ts.io/member': 'other' };
    const { metadata } = buildClaim(context({ storage: { labels, annotations: { b: 'c' } } }), 'm');
    expect(metadata.labels).toMatchObject({ team: 'a', 'etcd-ts.io/member': 'm' });
    expect(metadata.annotations).toEqual({
      ...NOT_PRUNED,
      b: 'c',
      'etcd-ts.io/client-scheme': 'http',
      'etcd-ts.io/peer-scheme': 'http',
    });
  });

  it('a claim has no owner and says whose it is', () => {
    const claim = buildClaim(context({ storage: { size: '3Gi', storageClassName: 'fast' } }), 'm');
    expect(claim.metadata.ownerReferences).toBeUndefined();
    expect(claim.metadata.labels).toMatchObject({ 'etcd-ts.io/cluster-uid': 'u1' });
    expect(claim.spec).toEqual({
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '3Gi' } },
      storageClassName: 'fast',
    });
  });

  it('Services publish what is not ready to peers, and voters to clients', () => {
    expect(buildHeadlessService(context()).spec).toMatchObject({
      clusterIP: 'None',
      publishNotReadyAddresses: true,
    });
    const client = buildClientService(context({ service: { type: 'NodePort' } }));
    expect(client.spec).toMatchObject({
      type: 'NodePort',
      selector: { 'etcd-ts.io/cluster': 'main', 'etcd-ts.io/role': 'voter' },
    });
  });

  it('the budget keeps a quorum of the voters there are or shall be', () => {
    const floor = (replicas: number, voters: number): number =>
      buildBudget(context({ replicas }), voters).spec.minAvailable;
    expect([floor(3, 3), floor(5, 3), floor(3, 5), floor(3, 1), floor(0, 3)]).toEqual([
      2, 3, 3, 2, 2,
    ]);
    expect(floor(1, 1)).toBe(0);
    const disruption = { singleMember: 'Protected' } as const;
    expect(buildBudget(context({ replicas: 1, disruption }), 1).spec.minAvailable).toBe(1);
  });

  it('the budget lets drains take broken Pods, but not the data in memory one after the other', () => {
    const policy = (medium: 'Disk' | 'Memory'): string | undefined =>
      buildBudget(context({ storage: { medium } }), 3).spec.unhealthyPodEvictionPolicy;
    expect([policy('Disk'), policy('Memory')]).toEqual(['AlwaysAllow', 'IfHealthyBudget']);
  });

  it('Services and the budget are marked with what they are applied as', () => {
    const mark = (annotations: StringMap): string | undefined =>
      buildClientService(context({ service: { annotations } })).metadata.annotations?.[
        'etcd-ts.io/applied-hash'
      ];
    expect(mark({ a: 'b' })).toMatch(/^[0-9a-f]{16}$/);
    expect(mark({ a: 'b' })).toBe(mark({ a: 'b' }));
    expect(mark({ a: 'b' })).not.toBe(mark({}));
    const others = [buildHeadlessService(context()), buildBudget(context(), 3)];
    for (const { metadata } of others) {
      expect(Object.keys(metadata.annotations ?? {})).toEqual(['etcd-ts.io/applied-hash']);
    }
  });

  it('a member is held by its finalizer and owned by its cluster', () => {
    const { metadata } = buildMember(context(), 'main-aaaaa', { seed: true });
    expect(metadata.finalizers).toEqual(['etcd-ts.io/member']);
    expect(metadata.ownerReferences).toMatchObject([{ kind: 'EtcdCluster', uid: 'u1' }]);
  });
});
