// The slow test files that run for every change of certain sources, beside the commit's share.

/** From the prefix of slow test files to the prefixes of the sources that they check. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  'test/operator-sim/outcomes/': ['operator/', 'test/operator-sim/'],
  'test/operator-sim/': ['operator/reconcile/'],
  'test/growth/': ['server/', 'test/growth/'],
  'test/server/listen/certificates': [
    'lib/process/tls-',
    'lib/process/certificate-',
    'server/listen/tls-',
  ],
  'test/operator/kubectl/sign-in': [
    'operator/kube/kubeconfig',
    'operator/kube/sign-in',
    'operator/kube/connection',
  ],
  'test/sim/': ['server/raft/', 'server/node/', 'server/member/'],
};

export function slowFilesFor(changed: readonly string[], files: readonly string[]): string[] {
  const isChanged = (folder: string): boolean => changed.some((file) => file.startsWith(folder));
  const due = Object.keys(SOURCES).filter((folder) => SOURCES[folder].some(isChanged));
  return files.filter((file) => due.some((folder) => file.startsWith(folder)));
}
