// The gRPC proxy's TLS settings for connections to members and from clients. etcd:
// server/etcdmain/grpc_proxy.go newTLS.
import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { readTlsFiles, type TlsOptions } from '../../client/tls.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { FlagValues } from '../config/flag-values.ts';
import { parseTlsRange } from '../config/tls-options.ts';
import { keepSelfSigned } from '../host/auto-tls.ts';
import type { TlsOptions as ServingTls } from '../listen/types.ts';
import { CommandFailure } from './command.ts';

/** Undefined for members without TLS. */
export function tlsTowardsMembers(values: FlagValues, logger: Logger): TlsOptions | undefined {
  const [ca, cert, key] = ['cacert', 'cert', 'key'].map((name) => values.text(name));
  const skipVerify = values.isOn('insecure-skip-tls-verify');
  const files = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  if (Object.keys(files).length === 0 && !skipVerify) return undefined;
  const tls = readTlsFiles(files);
  // Members treat the common name as a user name, so all clients would act as that user.
  const name = tls.cert === undefined ? undefined : commonNameOf(tls.cert);
  if (name !== undefined) {
    throw new CommandFailure(`cert has non empty Common Name (${name}): ${cert}`);
  }
  if (skipVerify) {
    logger.warn(
      '--insecure-skip-tls-verify was given, this grpc proxy process skips authentication of etcd server TLS certificates. This option should be enabled only for testing purposes.',
    );
  }
  return { ...tls, skipVerify };
}

/** Undefined for clients without TLS. Throws ConfigError. */
export async function tlsTowardsClients(
  values: FlagValues,
  host: string,
  logger: Logger,
): Promise<ServingTls | undefined> {
  const range = parseTlsRange(
    values.text('tls-min-version'),
    values.text('tls-max-version'),
    values.list('listen-cipher-suites'),
  );
  const validityYears = values.count('self-signed-cert-validity');
  if (values.isOn('auto-tls') && validityYears === 0) {
    throw new CommandFailure('selfSignedCertValidity is invalid,it should be greater than 0');
  }
  const trustedCaFile = values.text('trusted-ca-file');
  const crlFile = values.text('client-crl-file');
  const given = { certFile: values.text('cert-file'), keyFile: values.text('key-file') };
  // etcd: tests/framework/e2e/cluster_proxy.go passes a list also to proxies without a certificate.
  if (crlFile !== '' && given.certFile !== '' && trustedCaFile === '') {
    throw new CommandFailure('--client-crl-file would refuse nobody without --trusted-ca-file');
  }
  const isGiven = trustedCaFile + given.certFile + given.keyFile !== '';
  if (!isGiven && !values.isOn('auto-tls')) return undefined;
  const directory = join(values.text('data-dir'), 'fixtures', 'proxy');
  const files = isGiven
    ? given
    : await keepSelfSigned({ directory, hosts: [host], validityYears, side: 'proxy', logger });
  return {
    ...range,
    ...files,
    ...(trustedCaFile === '' ? {} : { trustedCaFile }),
    ...(crlFile === '' ? {} : { crlFile }),
  };
}

function commonNameOf(cert: string | Uint8Array): string | undefined {
  return /^CN=(.+)$/m.exec(new X509Certificate(cert).subject)?.[1];
}
