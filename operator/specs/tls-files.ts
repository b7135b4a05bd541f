// Builds the volumes and flags for a member's certificates. The kubelet replaces the files when a
// Secret changes, and etcd reads them at each handshake.
import type { Container, EnvVar, PassedOn, PodSpec } from '../api/kube-objects.ts';
import { SURFACES, tlsSecretNames } from '../api/tls.ts';
import { type ClusterContext, takesTls } from './context.ts';
import { SECRET_FILE_MODE } from './limits.ts';

const DIRECTORY = '/etc/etcd-tls';

interface EtcdctlFiles {
  readonly env?: readonly EnvVar[];
  readonly volumes?: PodSpec['volumes'];
  readonly mounts?: Container['volumeMounts'];
}

/** The Secrets that members need, by the name of their volume. */
function filesOf(context: ClusterContext): Readonly<Record<string, string>> {
  const secrets = tlsSecretNames(context.name);
  const { client, peer } = settingsOf(context);
  return {
    ...(client === undefined ? {} : { 'tls-server': secrets.server }),
    ...(peer === undefined ? {} : { 'tls-peer': secrets.peer }),
    ...(peer?.auto === true ? { 'tls-peer-client': secrets.peerClient } : {}),
    ...(client?.crlSecretRef && { 'tls-client-crl': client.crlSecretRef.name }),
    ...(peer?.crlSecretRef && { 'tls-peer-crl': peer.crlSecretRef.name }),
  };
}

/** The settings of ports that use TLS, or are about to. */
function settingsOf(context: ClusterContext): ClusterContext['spec']['tls'] {
  const { client, peer } = context.spec.tls;
  return {
    ...(client !== undefined && takesTls(context, 'client') ? { client } : {}),
    ...(peer !== undefined && takesTls(context, 'peer') ? { peer } : {}),
  };
}

export function tlsVolumes(context: ClusterContext): readonly PassedOn[] {
  const settings = settingsOf(context);
  return Object.entries(filesOf(context)).map(([name, secretName]) => {
    // The Secret of a list may also hold the CA's key, which members must not see.
    const port = SURFACES.find((each) => name === `tls-${each}-crl`);
    const key = port && settings[port]?.crlSecretRef?.key;
    const items = key === undefined ? {} : { items: [{ key, path: 'crl' }] };
    return { name, secret: { secretName, defaultMode: SECRET_FILE_MODE, ...items } };
  });
}

export function tlsMounts(
  context: ClusterContext,
): readonly { readonly name: string; readonly mountPath: string; readonly readOnly: true }[] {
  return Object.keys(filesOf(context)).map((name) => ({
    name,
    mountPath: `${DIRECTORY}/${name}`,
    readOnly: true,
  }));
}

/**
 * Lets the etcdctl of our image call its own member without flags, as root where the cluster has
 * such a certificate. ETCDCTL_CACERT and its like would make every command fail that passes the
 * flags itself. A member starts without root's Secret.
 */
export function etcdctlFiles(context: ClusterContext): EtcdctlFiles {
  const { client } = settingsOf(context);
  if (client === undefined) return {};
  const name = client.secretRef === undefined ? 'etcd-ts-root-tls' : 'tls-server';
  const mountPath = `${DIRECTORY}/${name}`;
  const env = [{ name: 'ETCD_TS_MEMBER_TLS', value: mountPath }];
  if (client.secretRef !== undefined) return { env };
  const secretName = tlsSecretNames(context.name).client;
  const secret = { secretName, defaultMode: SECRET_FILE_MODE, optional: true };
  return { env, volumes: [{ name, secret }], mounts: [{ name, mountPath, readOnly: true }] };
}

export function tlsArgs(context: ClusterContext): readonly string[] {
  const { client, peer } = settingsOf(context);
  const pair = (prefix: string, volume: string): readonly string[] => [
    `--${prefix}cert-file=${DIRECTORY}/${volume}/tls.crt`,
    `--${prefix}key-file=${DIRECTORY}/${volume}/tls.key`,
  ];
  return [
    ...(client === undefined
      ? []
      : [
          ...pair('', 'tls-server'),
          // The CA file alone makes etcd require client certificates, regardless of the other flag.
          ...(client.clientCertAuth
            ? [
                `--trusted-ca-file=${DIRECTORY}/tls-server/ca.crt`,
                ...(client.ignoreCommonName === true ? [] : ['--client-cert-auth=true']),
              ]
            : []),
        ]),
    ...(peer === undefined
      ? []
      : [
          ...pair('peer-', 'tls-peer'),
          `--peer-trusted-ca-file=${DIRECTORY}/tls-peer/ca.crt`,
          '--peer-client-cert-auth=true',
        ]),
    ...(peer?.auto === true ? pair('peer-client-', 'tls-peer-client') : []),
    // A member refuses a list if it asks nobody for a certificate.
    ...(client?.crlSecretRef && client.clientCertAuth
      ? [`--client-crl-file=${DIRECTORY}/tls-client-crl/crl`]
      : []),
    ...(peer?.crlSecretRef ? [`--peer-crl-file=${DIRECTORY}/tls-peer-crl/crl`] : []),
  ];
}
