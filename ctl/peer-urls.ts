// Validates peer URLs. etcd: client/pkg/types/urls.go.

import { normalizeUrls } from '../lib/base/member-urls.ts';
import { messageOf } from '../lib/base/message-of.ts';
import { Exit, ExitError } from '../lib/command-line/exit-error.ts';

/** The URLs sorted, without blanks around them. Throws ExitError for an invalid URL. */
export function checkPeerUrls(texts: readonly string[]): readonly string[] {
  try {
    return normalizeUrls(texts);
  } catch (error) {
    throw new ExitError(Exit.error, messageOf(error));
  }
}
