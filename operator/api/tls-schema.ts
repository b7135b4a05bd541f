// The schema of spec.tls: for each port of the members, where its certificates come from.
import { DEFAULTS } from './defaults.ts';
import { LIST_ITEMS_MAX } from './limits.ts';
import { objectName } from './pod-schema.ts';
import { flag, list, record, type Schema, text } from './schema.ts';
import { DURATION_PATTERN } from './time.ts';

const SOURCES: Readonly<Record<string, Schema>> = {
  enabled: flag(
    'Whether the port uses TLS (default: true). A running cluster is changed without a failed call.',
  ),
  auto: flag(
    'The operator creates a certificate authority and certificates, and renews them. This is the default for a port without another source.',
  ),
  secretRef: record(
    'A Secret in the same namespace with tls.crt, tls.key and ca.crt. Renewed files are read without a restart.',
    { name: objectName('Name.') },
    { required: ['name'] },
  ),
  crlSecretRef: record(
    'A Secret in the same namespace with a certificate revocation list. Members refuse the certificates on it, and read a new list without a restart.',
    {
      name: objectName('Name.'),
      key: text('Key of the list, which is PEM or DER. Go etcd 3.6 and later read only DER.', {
        pattern: '^[-._a-zA-Z0-9]+$',
      }),
    },
    { required: ['name', 'key'] },
  ),
  certManager: record(
    'Certificates of cert-manager.',
    {
      issuerRef: record(
        'Who signs them.',
        {
          name: objectName('Name.'),
          kind: text('Issuer, ClusterIssuer, or a kind of another group.', {
            default: DEFAULTS.issuerKind,
          }),
          group: text('API group.', { default: DEFAULTS.issuerGroup }),
        },
        { required: ['name'] },
      ),
    },
    { required: ['issuerRef'] },
  ),
};

/** A DNS name, a wildcard ("*.example.com"), or an IP address. */
const NAME_PATTERN = '^(([*][.])?[-a-zA-Z0-9]+([.][-a-zA-Z0-9]+)*|[0-9a-fA-F:.]+)$';

export const TLS_SCHEMA: Schema = record(
  'Encryption. A port without a section keeps its scheme, and uses TLS in a new cluster.',
  {
    default: text(
      'What a port without a section gets in a new cluster (default: Auto). It never turns TLS off.',
      { enum: ['Auto', 'PlainText'] },
    ),
    client: record('The port for clients.', {
      ...SOURCES,
      clientCertAuth: flag(
        `Whether clients need a certificate from the same CA (default: ${DEFAULTS.clientCertAuth}).`,
      ),
      ignoreCommonName: flag(
        "With clientCertAuth: the certificate is required, but its common name is no user, so clients log in with a password. Clients of the JSON gateway need this. It is etcd's --trusted-ca-file without --client-cert-auth.",
      ),
      reloadWithin: text(
        `Time that clients may take to reload renewed files (default: ${DEFAULTS.reloadWithin}). A CA rotation waits this long before the new CA signs, and again before the old CA is removed. With 0s it also ignores clients that are still connected.`,
        { pattern: DURATION_PATTERN, maxLength: 16 },
      ),
      names: list(
        'Additional DNS names and IP addresses for the certificate with auto: those under which clients outside of the cluster reach it.',
        text('A name or an address.', { pattern: NAME_PATTERN }),
        LIST_ITEMS_MAX,
      ),
    }),
    peer: record('The peer port. It always uses mutual TLS.', SOURCES),
  },
);
