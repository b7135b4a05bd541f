// The error for a discovery that cannot succeed. Its messages match etcd's.

export class DiscoveryError extends Error {
  override readonly name: string = 'DiscoveryError';
}
