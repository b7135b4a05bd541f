// Stands in on each node for kindnetd and local-path-provisioner, which no package has: routes to
// the Pods of other nodes, and hostPath volumes of mode 0777 that belong to root.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

const { NODE, API } = process.env;
const VOLUMES = '/var/local-path-provisioner';
const PROVISIONER = 'rancher.io/local-path';
const OWNER = 'local.path.provisioner/selected-node';
const routes = new Map();

async function request(method, path, body) {
  const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
  const response = await fetch(`https://${API}/api/v1/${path}`, {
    method,
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(20_000),
  });
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  return await response.json();
}

async function list(plural) {
  return (await request('GET', `${plural}?resourceVersion=0`)).items;
}

async function connectNodes() {
  for (const { metadata, spec, status } of await list('nodes')) {
    const address = status.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    if (!spec.podCIDR || !address || routes.get(spec.podCIDR) === address) continue;
    if (metadata.name === NODE) configureCni(spec.podCIDR);
    else execFileSync('ip', ['route', 'replace', spec.podCIDR, 'via', address]);
    routes.set(spec.podCIDR, address);
  }
}

function configureCni(subnet) {
  const ipam = {
    type: 'host-local',
    dataDir: '/run/cni-ipam-state',
    routes: [{ dst: '0.0.0.0/0' }],
    ranges: [[{ subnet }]],
  };
  const plugins = [
    { type: 'ptp', ipam },
    { type: 'portmap', capabilities: { portMappings: true } },
  ];
  const network = { cniVersion: '0.3.1', name: 'kindnet', plugins };
  writeFileSync('/etc/cni/net.d/part', JSON.stringify(network));
  renameSync('/etc/cni/net.d/part', '/etc/cni/net.d/10-kindnet.conflist');
}

async function createVolumes() {
  for (const { metadata, spec } of await list('persistentvolumeclaims')) {
    const { namespace, name, uid, annotations = {} } = metadata;
    if (annotations['volume.kubernetes.io/selected-node'] !== NODE) continue;
    if (annotations['volume.kubernetes.io/storage-provisioner'] !== PROVISIONER) continue;
    if (spec.volumeName || metadata.deletionTimestamp) continue;
    const path = `${VOLUMES}/pvc-${uid}`;
    mkdirSync(path, { recursive: true });
    chmodSync(path, 0o777);
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [NODE] }];
    await request('POST', 'persistentvolumes', {
      metadata: {
        name: `pvc-${uid}`,
        annotations: { 'pv.kubernetes.io/provisioned-by': PROVISIONER, [OWNER]: NODE },
      },
      spec: {
        accessModes: spec.accessModes,
        capacity: spec.resources.requests,
        storageClassName: spec.storageClassName,
        persistentVolumeReclaimPolicy: 'Delete',
        hostPath: { path, type: 'DirectoryOrCreate' },
        claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    }).catch(report);
  }
}

async function deleteVolumes() {
  for (const { metadata, spec, status } of await list('persistentvolumes')) {
    if (status.phase !== 'Released' || metadata.annotations?.[OWNER] !== NODE) continue;
    if (spec.persistentVolumeReclaimPolicy !== 'Delete') continue;
    rmSync(`${VOLUMES}/${metadata.name}`, { recursive: true, force: true });
    await request('DELETE', `persistentvolumes/${metadata.name}`);
  }
}

function report(error) {
  process.emitWarning(error.cause ?? error);
}

process.on('SIGTERM', () => process.exit());
for (;;) {
  for (const task of [connectNodes, createVolumes, deleteVolumes]) await task().catch(report);
  await pause(2_000);
}
