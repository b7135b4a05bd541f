// The durations and sizes used in member manifests.

/**
 * Transferring leadership and syncing the database take seconds. The rest allows for a hung disk.
 */
export const TERMINATION_GRACE_SECONDS = 30;

const DAY_MS = 86_400_000;

/** cert-manager's default, which bounds the use of a stolen certificate. Renewed at two thirds. */
export const CERTIFICATE_LIFETIME_MS: number = 90 * DAY_MS;
/** cert-manager retains only the CertificateRequest that is in use. */
export const REVISIONS_KEPT = 1;
/** Ten years, because clients store the CA certificate and would have to be given a new one. */
export const AUTHORITY_LIFETIME_MS: number = 3650 * DAY_MS;

/** Readable only by the owner and the Pod's group. JSON shows it in decimal. */
export const SECRET_FILE_MODE = 0o440;

/**
 * The default resources of etcd-ts-backup. Snapshots are streamed; the memory limit is for
 * replaying an archive, which opens the store as a member does.
 */
export const AGENT_RESOURCES: Readonly<
  Record<'cpu' | 'memory', { readonly request: string; readonly limit: string }>
> = {
  cpu: { request: '100m', limit: '1' },
  memory: { request: '128Mi', limit: '2Gi' },
};
