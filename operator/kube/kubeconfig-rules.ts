// Refuses the entries of a kubeconfig that kubectl refuses. Choosing among contradictory fields
// could mean acting as another user, or not verifying the server. client-go:
// tools/clientcmd/validation.go.

import { type Json, recordAt, textAt } from './decode.ts';

const EXEC_VERSIONS: readonly unknown[] = ['v1', 'v1beta1'].map(
  (version) => `client.authentication.k8s.io/${version}`,
);
const MODES: readonly unknown[] = ['Never', 'IfAvailable', 'Always'];

/** Pairs of fields that exclude each other. */
const RIVALS: readonly (readonly [string, string])[] = [
  ['certificate-authority', 'certificate-authority-data'],
  ['client-certificate', 'client-certificate-data'],
  ['client-key', 'client-key-data'],
  ['token', 'username'],
  ['exec', 'auth-provider'],
];

const SUCCESSORS: Readonly<Record<string, string>> = {
  gcp: 'gke-gcloud-auth-plugin',
  azure: 'kubelogin',
};

/** What is wrong and what to do about it; undefined if the entries can be used. */
export function entryProblem(cluster: Json, user: Json): string | undefined {
  const fields = { ...cluster, ...user };
  const has = (...keys: readonly string[]): boolean => keys.some((key) => key in fields);
  const rivals = RIVALS.find((pair) => pair.every((key) => has(key)));
  if (rivals !== undefined) return `has both ${rivals.join(' and ')}: remove one`;
  const server = textAt(cluster, 'server') ?? '';
  if (!/^https?:\/\//i.test(server)) {
    return 'has a server without a scheme: begin it with https://';
  }
  if (
    /^https/i.test(server) &&
    cluster['insecure-skip-tls-verify'] &&
    has('certificate-authority', 'certificate-authority-data')
  ) {
    return 'has both a certificate-authority and insecure-skip-tls-verify: remove one';
  }
  if (
    has('client-certificate', 'client-certificate-data') &&
    !has('client-key', 'client-key-data')
  ) {
    return 'has a client-certificate without its key: add client-key';
  }
  const isFilled = (key: string): boolean => Object.keys(user[key] ?? '').length > 0;
  if (!has('as') && (has('as-uid') || ['as-groups', 'as-user-extra'].some(isFilled))) {
    return 'has as-uid, as-groups or as-user-extra without a user to impersonate: add "as"';
  }
  if (has('exec')) return execProblem(recordAt(user, 'exec'));
  const provider = textAt(recordAt(user, 'auth-provider'), 'name');
  if (!has('auth-provider') || provider === 'oidc') return undefined;
  const successor = SUCCESSORS[provider ?? ''] ?? "your provider's program";
  return `has the auth-provider "${provider}", which kubectl does not have either: use exec with ${successor}`;
}

function execProblem({ command, apiVersion, interactiveMode }: Json): string | undefined {
  if (!command) return 'has exec without a command: add one';
  if (!EXEC_VERSIONS.includes(apiVersion))
    return `needs ${EXEC_VERSIONS.join(' or ')} as the apiVersion of exec`;
  const isDefault = !interactiveMode && apiVersion !== EXEC_VERSIONS[0];
  if (isDefault || MODES.includes(interactiveMode)) return undefined;
  return `needs one of ${MODES.join(', ')} as the interactiveMode of exec`;
}
