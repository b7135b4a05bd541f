// Errors for v2 users and roles, with their HTTP statuses. etcd:
// server/etcdserver/api/v2auth/auth.go authErr.

export class V2AuthError extends Error {
  override readonly name: string = 'V2AuthError';
  readonly status: number;

  constructor(status: number, message: string) {
    super(`auth: ${message}`);
    this.status = status;
  }
}
