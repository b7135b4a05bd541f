// Classifies errors of the AWS client and formats them with the refused operation, the error code,
// and the permission that the operation needs.
import { BucketError } from './bucket.ts';

const DENIED = [401, 403, 'Forbidden', 'AccessDenied'];
/** Codes of a 403 that mean missing permissions. The others concern keys or the clock. */
const NO_PERMISSION = ['AccessDenied', 'Forbidden', ''];

/** Without the list permission, S3 returns 403 for missing objects. */
const TO_READ = 's3:GetObject and s3:ListBucket';
const PERMISSIONS: Readonly<Record<string, string>> = {
  HeadObject: TO_READ,
  GetObject: TO_READ,
  ListObjectsV2: 's3:ListBucket',
  PutObject: 's3:PutObject',
  CreateMultipartUpload: 's3:PutObject',
  UploadPart: 's3:PutObject',
  CompleteMultipartUpload: 's3:PutObject',
  DeleteObject: 's3:DeleteObject',
};

const operations: WeakMap<object, string> = new WeakMap();

export function noteOperation(error: unknown, operation: string): void {
  if (error instanceof Error) operations.set(error, operation);
}

/** Whether the error has one of these HTTP statuses or codes. */
export function is(error: unknown, signs: readonly (number | string)[]): boolean {
  return error instanceof Error && signs.some((s) => s === error.name || s === statusOf(error));
}

export function isDenied(error: unknown): boolean {
  return is(error, DENIED);
}

/** `place` is the requested URL. Errors that did not come from a request are returned unchanged. */
export function explained(error: unknown, place: string): unknown {
  const operation = error instanceof Error ? operations.get(error) : undefined;
  if (!(error instanceof Error) || operation === undefined) return error;
  const status = statusOf(error);
  if (status === undefined) {
    const reason = error.message || String(Reflect.get(error, 'code'));
    return new Error(`S3 ${operation} of ${place} failed: ${reason}`, { cause: error });
  }
  // The SDK invents a name and a message for a response without a body.
  const code = /^(?:Unknown|\d+$)/.test(error.name) ? '' : error.name;
  const detail = /^Unknown(?:Error)?$/.test(error.message) ? '' : `: ${error.message}`;
  const answer = code === '' ? `HTTP ${status}` : `${code} (HTTP ${status})`;
  if (!isDenied(error)) {
    return new Error(`S3 ${operation} of ${place} failed with ${answer}${detail}`, {
      cause: error,
    });
  }
  const needed = NO_PERMISSION.includes(code) ? PERMISSIONS[operation] : undefined;
  const advice = needed === undefined ? '' : `; the credentials need ${needed} there`;
  const text = `S3 ${operation} of ${place} was denied with ${answer}${detail}${advice}`;
  return new BucketError('denied', text, { cause: error });
}

function statusOf(error: Error): number | undefined {
  const metadata: unknown = Reflect.get(error, '$metadata');
  const status: unknown =
    typeof metadata === 'object' && metadata !== null
      ? Reflect.get(metadata, 'httpStatusCode')
      : undefined;
  return typeof status === 'number' ? status : undefined;
}
