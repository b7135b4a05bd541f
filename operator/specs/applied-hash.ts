// Annotates an object with a hash of its applied form. An object with all desired fields may still
// have obsolete ones, such as an annotation that was removed from the spec. Only applying it again
// removes them.
import { fingerprint } from '../api/hash.ts';
import { ANNOTATION_APPLIED_HASH } from '../api/labels.ts';
import type { ObjectMeta } from '../api/meta.ts';

export function withAppliedHash<T extends { readonly metadata: ObjectMeta }>(object: T): T {
  const { metadata } = object;
  const annotations = { ...metadata.annotations, [ANNOTATION_APPLIED_HASH]: fingerprint(object) };
  return { ...object, metadata: { ...metadata, annotations } };
}
