// The name under which etcd-ts-backup reports a restore from an archive. It is a format: an
// operator of another release compares it with its request, and restored volumes store it.

/** `time` is the value of --to-time. */
export function archiveMomentName(time: string): string {
  return time === 'latest' ? 'the end of the archive' : `the archive at ${time}`;
}
