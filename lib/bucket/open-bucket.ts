// Finds the bucket that an address means: `file:///backups` or `s3://BUCKET/PREFIX`. The client for
// S3 is loaded when one is asked for.

import { fileURLToPath } from 'node:url';
import { type Bucket, BucketError, checkName } from './bucket.ts';
import { FolderBucket } from './folder-bucket.ts';

/**
 * What else there is to say about S3. Without `keysDirectory` credentials come from where AWS's own
 * programs find them: environment variables, a web identity token, the container or the machine.
 */
export interface S3Options {
  /** Of a server that is not Amazon's. */
  readonly endpoint?: string;
  readonly region?: string;
  /** The bucket in the path, not in the host; what most other servers want, and so get. */
  readonly pathStyle?: boolean;
  /** PEM file of authorities to trust, beside those that Node does. */
  readonly caFile?: string;
  /**
   * Folder with a file for each of AWS's variables (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY), as a
   * mounted Secret has them. Read again from time to time.
   */
  readonly keysDirectory?: string;
  /** Encryption at rest, by the server. */
  readonly encryption?: 'AES256' | 'aws:kms';
  readonly kmsKeyId?: string;
  /** Memory for the parts of an upload. With little, they are smaller and go one at a time. */
  readonly bufferBytes?: number;
}

/** Rejects with `invalid` for other addresses. */
export async function openBucket(address: string, options: S3Options = {}): Promise<Bucket> {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url?.protocol === 'file:') return new FolderBucket(fileURLToPath(url));
  if (url?.protocol !== 's3:' || url.hostname === '') {
    const shown = JSON.stringify(address);
    throw new BucketError('invalid', `${shown} is neither s3://BUCKET/PREFIX nor file:///FOLDER`);
  }
  const prefix = url.pathname.replace(/^\/+|\/+$/g, '');
  if (prefix !== '') checkName(prefix);
  const { S3Bucket } = await import('./s3-bucket.ts');
  return new S3Bucket({ ...options, bucket: url.hostname, prefix });
}
