// The error for an invalid --auth-token. Messages match etcd's where it has the same check.

export class TokenOptionsError extends Error {
  override readonly name: string = 'TokenOptionsError';
}
