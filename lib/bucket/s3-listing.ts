// Lists the keys of an S3 bucket, in the server's order. Servers differ in how they continue a
// listing, and some take only a whole folder as its prefix.

import type { ListObjectsV2Request } from '@aws-sdk/client-s3';
import { folderOf, isName, type StoredFile } from './bucket.ts';
import { PREFIX_TRIAL_KEYS } from './limits.ts';
import { detached } from './packed-names.ts';
import { is } from './s3-error.ts';
import type { Page } from './s3-page.ts';

export interface PageSource {
  /** The URL of the bucket, for messages. */
  readonly address: string;
  fetch(request: Omit<ListObjectsV2Request, 'Bucket'>): Promise<Page>;
}

/** How a prefix is refused by Amazon's directory buckets, by a policy and by Storj. */
const REFUSED_PREFIX = [400, 403, 405, 501];

/** The files are named by their whole keys. */
export async function* listKeys(source: PageSource, prefix: string): AsyncGenerator<StoredFile> {
  const folder = folderOf(prefix);
  if (prefix !== folder) {
    try {
      if (await takesPartialNames(source, folder)) return yield* keysOf(source, prefix, prefix);
    } catch (error) {
      if (!is(error, REFUSED_PREFIX)) throw error;
    }
  }
  yield* keysOf(source, folder, prefix);
}

/** Tries a key that exists, because some servers answer such a prefix with an empty listing. */
async function takesPartialNames(source: PageSource, folder: string): Promise<boolean> {
  const firstParts = async (Prefix: string): Promise<readonly string[]> => {
    const { Contents = [] } = await source.fetch({ Prefix, MaxKeys: PREFIX_TRIAL_KEYS });
    return [...Contents].map(({ Key = '' }) => Key.slice(folder.length).replace(/\/.*/s, ''));
  };
  const parts = await firstParts(folder).catch((error: unknown) => {
    if (!is(error, [403])) throw error;
  });
  // A policy may allow the prefix, but not its folder.
  if (parts === undefined) return true;
  const start = parts.find((part) => isName(part) && part.length > 1)?.slice(0, -1);
  if (start === undefined) return false;
  return (await firstParts(folder + start)).some((part) => part.length > start.length);
}

/** Some servers send an empty token at the end, and some none at all. */
async function* keysOf(
  source: PageSource,
  asked: string,
  wanted: string,
): AsyncGenerator<StoredFile> {
  const seen = new Set<string>();
  for (let start = {}; ;) {
    const page = await source.fetch({ Prefix: asked, ...start });
    const { Contents = [], NextContinuationToken: token = '', IsTruncated = token !== '' } = page;
    let lastKey = '';
    for (const { Key = '', Size = 0 } of Contents) {
      lastKey = Key;
      // Consoles and mounts mark a folder with a key that ends in a slash.
      if (Key.startsWith(wanted) && !Key.endsWith('/')) yield { name: Key, sizeBytes: Size };
    }
    if (!IsTruncated) return;
    const next = token || lastKey;
    if (next === '' || seen.has(next)) {
      throw new Error(
        `S3 ListObjectsV2 of ${source.address}/${wanted} is truncated and does not advance`,
      );
    }
    seen.add(detached(next));
    start = token === '' ? { StartAfter: next } : { ContinuationToken: token };
  }
}
