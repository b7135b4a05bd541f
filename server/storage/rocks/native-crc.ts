// Makes crc32c use the processor's instruction, through an optional package.

import { createRequire } from 'node:module';
import { accelerateCrc32c } from '../../../lib/base/crc32c.ts';

/** Once for each thread is enough. False where the package has no binary. */
export function loadNativeCrc(): boolean {
  try {
    const native: typeof import('@node-rs/crc32') = createRequire(import.meta.url)(
      '@node-rs/crc32',
    );
    accelerateCrc32c(native.crc32c);
    return true;
  } catch {
    return false;
  }
}
