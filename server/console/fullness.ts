// Measures how full a quota is, for both the member and the page.

import type { QuotaRow } from './api.ts';

/** 1 when the keys or the bytes are at their limit. */
export function fullness({
  usedBytes,
  maxBytes,
  usedKeys,
  maxKeys,
}: Omit<QuotaRow, 'prefix'>): number {
  return Math.max(maxBytes && usedBytes / maxBytes, maxKeys && usedKeys / maxKeys);
}
