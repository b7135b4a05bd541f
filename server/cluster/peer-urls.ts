// Parses the peer URLs of a MemberAdd or MemberUpdate request. etcd: client/pkg/types/urls.go
// NewURLs.
import { EtcdError } from '../../lib/base/errors.ts';
import { normalizeUrls } from '../../lib/base/member-urls.ts';

/** The URLs sorted, as they are stored and as ids are computed from them. Throws memberBadUrls. */
export function parsePeerUrls(texts: readonly string[]): readonly string[] {
  try {
    return normalizeUrls(texts);
  } catch (cause) {
    throw new EtcdError('memberBadUrls', { cause });
  }
}
