// Implements --auto-tls and --peer-auto-tls: certificates made at the first start and kept in the
// data directory. etcd: server/embed/config.go ClientSelfCert and PeerSelfCert.

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import {
  makeDirectoriesSync,
  removeSync,
  replaceFileSync,
} from '../../lib/process/durable-files.ts';
import type { EndpointUrl, ServerConfig, TlsConfig } from '../config/config.ts';
import { StartError } from './start-error.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
const DAYS_PER_YEAR = 365;
const DIRECTORY_MODE = 0o700;

/** Returns the configuration with the paths of the generated or existing certificates. */
export async function withSelfSigned(config: ServerConfig, logger: Logger): Promise<ServerConfig> {
  const make = (side: 'client' | 'peer', tls: TlsConfig, urls: readonly EndpointUrl[]) =>
    selfSigned(config, { side, tls, urls, logger });
  return {
    ...config,
    clientTls: await make('client', config.clientTls, config.listenClientUrls),
    peerTls: await make('peer', config.peerTls, config.listenPeerUrls),
  };
}

interface Side {
  readonly side: 'client' | 'peer';
  readonly tls: TlsConfig;
  readonly urls: readonly EndpointUrl[];
  readonly logger: Logger;
}

async function selfSigned(
  config: ServerConfig,
  { side, tls, urls, logger }: Side,
): Promise<TlsConfig> {
  if (!tls.auto) return tls;
  if (tls.certFile !== '') {
    logger.warn(`ignoring ${side} auto TLS since certs given`);
    return { ...tls, auto: false };
  }
  const files = await keepSelfSigned({
    directory: join(config.dataDir, 'fixtures', side),
    hosts: urls.map((url) => url.host),
    validityYears: config.selfSignedCertValidityYears,
    side,
    logger,
  });
  return { ...tls, ...files };
}

export interface SelfSignedOptions {
  readonly directory: string;
  /** The certificate's names and addresses. An existing certificate is not updated. */
  readonly hosts: readonly string[];
  readonly validityYears: number;
  /** Names the certificate in error messages. */
  readonly side: string;
  readonly logger: Logger;
}

/** Returns the certificate in a directory, creating it if missing. Throws StartError. */
export async function keepSelfSigned(
  options: SelfSignedOptions,
): Promise<Pick<TlsConfig, 'certFile' | 'keyFile'>> {
  const { directory, validityYears, side, logger } = options;
  const certFile = join(directory, 'cert.pem');
  const keyFile = join(directory, 'key.pem');
  if (hasContent(certFile) && hasContent(keyFile)) return { certFile, keyFile };
  const notBefore = new Date();
  const notAfter = new Date(notBefore.getTime() + validityYears * DAYS_PER_YEAR * DAY_MS);
  const hosts = [...new Set(options.hosts)].filter((host) => host !== '');
  const { createSelfSigned } = await import('../listen/self-signed.ts');
  const made = createSelfSigned({ hosts, notBefore, notAfter });
  try {
    makeDirectoriesSync(directory, DIRECTORY_MODE);
    // The certificate comes last, so that it never stands beside another's key.
    removeSync(certFile);
    replaceFileSync(keyFile, made.keyPem);
    replaceFileSync(certFile, made.certPem);
  } catch (cause) {
    const reason = messageOf(cause);
    throw new StartError(`cannot write the ${side} certificate: ${reason}`, { cause });
  }
  logger.info('created cert file', { path: certFile });
  logger.info('created key file', { path: keyFile });
  return { certFile, keyFile };
}

/** etcd and releases before 0.4.0 do not sync these files, so a power cut may have emptied them. */
function hasContent(file: string): boolean {
  return existsSync(file) && statSync(file).size > 0;
}
