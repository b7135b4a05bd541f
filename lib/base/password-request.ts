// A new password for an administrator, left in a member's data directory.

export interface PasswordRequest {
  readonly user: string;
  /** From bcrypt. */
  readonly hash: string;
  readonly createdMs: number;
}

/** What follows a colon may be a password that was given as etcdctl takes it. */
export function shownName(user: string): string {
  return user.replace(/:.*/s, ':…');
}
