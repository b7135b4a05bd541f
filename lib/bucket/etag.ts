// Compares the ETags of two answers for one file.

/** A gateway may weaken an ETag, or drop its quotes. */
export function isSameEtag(one: string, other: string): boolean {
  return bare(one) === bare(other);
}

function bare(etag: string): string {
  return etag.replace(/^W\/|"/g, '');
}
