// Names the environment variable that sets a flag. etcd: pkg/flags/flag.go.

/** ETCD_LISTEN_PEER_URLS for ETCD and listen-peer-urls. */
export function variableOf(prefix: string, flag: string): string {
  return `${prefix}_${flag.toUpperCase().replaceAll('-', '_')}`;
}

/** The variable of a flag of the server. */
export function environmentName(flag: string): string {
  return variableOf('ETCD', flag);
}
