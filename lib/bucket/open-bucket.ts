// Opens the bucket at an address: `file:///backups` or `s3://BUCKET/PREFIX`. The S3 client is
// loaded on demand.

import { fileURLToPath } from 'node:url';
import { type Bucket, BucketError, checkName } from './bucket.ts';
import { FolderBucket } from './folder-bucket.ts';

/**
 * Without `keysDirectory`, credentials come from AWS's default sources: environment variables, a
 * web identity token, the container or the machine.
 */
export interface S3Options {
  /** The URL of a server other than Amazon's. */
  readonly endpoint?: string;
  readonly region?: string;
  /**
   * Puts the bucket in the path, not the host. The default for other servers, since most need it.
   */
  readonly pathStyle?: boolean;
  /** PEM file of CAs to trust in addition to Node's. */
  readonly caFile?: string;
  /**
   * Folder with a file for each of AWS's variables (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY), as a
   * mounted Secret has them. Read again from time to time.
   */
  readonly keysDirectory?: string;
  /** Encryption at rest, by the server. */
  readonly encryption?: 'AES256' | 'aws:kms';
  readonly kmsKeyId?: string;
  /**
   * Memory for the parts of an upload. If it is small, parts are smaller and sent one at a time.
   */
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
