// A new password for an administrator, left in a member's data directory.

export interface PasswordRequest {
  readonly user: string;
  /** From bcrypt. */
  readonly hash: string;
  readonly createdMs: number;
}

/** The user name for messages. Text after a colon is hidden, since it may be a password. */
export function shownName(user: string): string {
  return user.replace(/:.*/s, ':…');
}
