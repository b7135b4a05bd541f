// A new password for an administrator, left in a member's data directory.

export interface PasswordRequest {
  readonly user: string;
  /** From bcrypt. */
  readonly hash: string;
  readonly createdMs: number;
}
