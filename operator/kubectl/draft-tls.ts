// Drafts spec.tls, so that the new members let in whom the source does. Pure.

import { badArgs } from '../../lib/command-line/exit-error.ts';
import { clientServiceName, headlessServiceName, PORTS } from '../api/names.ts';
import type { Surface } from '../api/tls.ts';
import type { Json } from '../kube/decode.ts';
import { type Drafting, lose } from './drafting.ts';
import type { SourceSettings } from './source-settings.ts';

const ALLOWED: Readonly<Record<Surface, readonly string[]>> = {
  client: ['client-cert-allowed-hostname'],
  peer: ['peer-cert-allowed-cn', 'peer-cert-allowed-hostname'],
};

export function hasTls(settings: SourceSettings, port: Surface): boolean {
  return settings.get(`listen-${port}-urls`)?.includes('https:') === true;
}

/** The source's certificates are for the names that it advertises, so their domain is kept. */
export function domainOf({ settings }: Drafting): string | undefined {
  return /\.svc(\.[-a-z0-9.]+):/.exec(settings.get('advertise-client-urls') ?? '')?.[1];
}

export function tlsOf(drafting: Drafting, services: readonly string[]): Json {
  const { name, settings, notes } = drafting;
  const isNamed = settings.isOn('client-cert-auth');
  // The CA file alone makes etcd require a certificate, whose name it then ignores.
  const clientCertAuth = isNamed || settings.get('trusted-ca-file') !== undefined;
  const ignoreCommonName = (clientCertAuth && !isNamed) || undefined;
  const client = portOf(drafting, 'client', [clientServiceName(name), ...services]);
  if (client !== undefined && ignoreCommonName) {
    notes.push(
      'As in the source, which has no --client-cert-auth, clients need a certificate, but its common name is no user.',
    );
  }
  if (client !== undefined && settings.get('listen-metrics-urls')?.includes('http:') !== true) {
    notes.push(
      `The new members serve metrics and health on port ${PORTS.metrics}, in plain text and to anybody.`,
    );
  }
  return {
    client: client && { ...client, clientCertAuth, ignoreCommonName },
    peer: portOf(drafting, 'peer', []),
  };
}

function portOf(drafting: Drafting, port: Surface, others: readonly string[]): Json | undefined {
  const { name, namespace, settings, notes } = drafting;
  if (!hasTls(settings, port)) return undefined;
  const prefix = port === 'peer' ? 'peer-' : '';
  if (settings.isOn(`${prefix}auto-tls`) && settings.get(`${prefix}cert-file`) === undefined) {
    throw badArgs(
      `with --${prefix}auto-tls (useAutoTLS in Bitnami's chart) the source's ${port} certificates have no CA, so they cannot be verified: give the source certificates from a CA first, or restore a snapshot of it`,
    );
  }
  const names = [`*.${headlessServiceName(name)}`, ...others]
    .map((each) => `${each}.${namespace}.svc`)
    .flatMap((each) => [each, `${each}${domainOf(drafting) ?? '.cluster.local'}`]);
  const secret = `${name}-${port}-port`;
  const allowed = ALLOWED[port]
    .filter((flag) => settings.get(flag) !== undefined)
    .map((flag) => ` The certificate also has to satisfy --${flag}=${settings.get(flag)}.`);
  notes.push(
    `Create the Secret ${secret} (tls.crt, tls.key, ca.crt) from the source's ${port} CA, for ${names.join(', ')}.${allowed.join('')}`,
  );
  if (settings.get(`listen-${port}-urls`)?.includes('http:'))
    notes.push(`Not carried over: the source's ${port} URL in plain text.`);
  return { secretRef: { name: secret }, crlSecretRef: listOf(drafting, port) };
}

/** Names the source's own Secret, so that updates of the list also reach the new members. */
function listOf(drafting: Drafting, port: Surface): Json | undefined {
  const flag = `${port}-crl-file`;
  const path = drafting.settings.get(flag);
  if (path === undefined || drafting.settings.isUnknown(flag)) return undefined;
  const origin = drafting.settings.secretAt(path);
  if (origin === undefined) {
    lose(drafting, flag, `${path} is in no Secret: create one for spec.tls.${port}.crlSecretRef`);
    return undefined;
  }
  drafting.notes.push(
    `Keep the Secret ${origin.secret}: members need its revocation list to start.`,
  );
  return { name: origin.secret, key: origin.key };
}
