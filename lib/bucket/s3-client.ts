// Configures the AWS client, and adapts its requests to S3 and S3-compatible servers.

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { S3Client } from '@aws-sdk/client-s3';
import type { BucketOptions } from '../base/bucket-options.ts';
import { BucketError } from './bucket.ts';
import { ATTEMPTS_MAX, CONNECT_TIMEOUT_MS, SILENCE_TIMEOUT_MS } from './limits.ts';
import { noteOperation } from './s3-error.ts';
import { retryStrategyOf } from './s3-retries.ts';
import { openAgent } from './store-agent.ts';

/**
 * The AWS SDK refreshes keys five minutes before they expire, so key files are reread after 5 s.
 */
const KEYS_MS_MAX = 305_000;

/** Servers other than Amazon's mostly have no regions, and expect this one in signatures. */
const DEFAULT_REGION = 'us-east-1';

/** No request is retried once `closed` is aborted. */
export function openClient(options: BucketOptions, closed: AbortSignal, ca?: Buffer): S3Client {
  const { endpoint, keysDirectory, pathStyle = endpoint !== undefined } = options;
  if (endpoint !== undefined && !(/^https?:\/\//i.test(endpoint) && URL.canParse(endpoint))) {
    const shown = JSON.stringify(endpoint);
    throw new BucketError('invalid', `the S3 endpoint ${shown} is not an http:// or https:// URL`);
  }
  const region = regionOf(options);
  const requestHandler = {
    connectionTimeout: CONNECT_TIMEOUT_MS,
    socketTimeout: SILENCE_TIMEOUT_MS,
    httpAgent: openAgent('http:'),
    httpsAgent: openAgent('https:', ca),
  };
  const client = new S3Client({
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(region === undefined ? {} : { region }),
    ...(keysDirectory === undefined ? {} : { credentials: () => readKeys(keysDirectory) }),
    forcePathStyle: pathStyle,
    maxAttempts: ATTEMPTS_MAX,
    retryStrategy: retryStrategyOf(closed),
    // Checksums in trailers are refused by Ceph, R2 and others; all of them take Content-MD5.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    // From 2 MiB on the library would send the header, through a new agent that lacks our CAs.
    expectContinueHeader: false,
    requestHandler,
    // The client of STS inherits the handler, and that of single sign-on reads this.
    ...{ clientConfig: { requestHandler } },
  });
  client.middlewareStack.add(
    (next, { commandName = '' }) =>
      (args) =>
        next({ ...args, input: withMd5(args.input) }).catch((error: unknown) => {
          noteOperation(error, commandName.replace(/Command$/, ''));
          throw error;
        }),
    { step: 'initialize' },
  );
  return client;
}

/** Undefined leaves it to the library, which also reads AWS's configuration file. */
function regionOf({ region, endpoint }: BucketOptions): string | undefined {
  const named = region ?? (process.env['AWS_REGION'] || process.env['AWS_DEFAULT_REGION']);
  return named || (endpoint === undefined ? undefined : DEFAULT_REGION);
}

/** Amazon refuses objects and parts without a checksum where the bucket has Object Lock. */
function withMd5<Input extends object>(input: Input): Input {
  if (!('Body' in input && input.Body instanceof Uint8Array)) return input;
  return { ...input, ContentMD5: createHash('md5').update(input.Body).digest('base64') };
}

interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration: Date;
}

/** The library asks again some minutes before the expiration. */
async function readKeys(directory: string): Promise<Keys> {
  const read = async (name: string): Promise<string> =>
    (await readFile(join(directory, name), 'utf8')).trim();
  // One after the other, so that the same fault always names the same file.
  const accessKeyId = await read('AWS_ACCESS_KEY_ID');
  const secretAccessKey = await read('AWS_SECRET_ACCESS_KEY');
  const sessionToken = await read('AWS_SESSION_TOKEN').catch(() => '');
  return {
    accessKeyId,
    secretAccessKey,
    ...(sessionToken === '' ? {} : { sessionToken }),
    expiration: new Date(Date.now() + KEYS_MS_MAX),
  };
}
