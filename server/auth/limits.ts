// Limits of users and roles.

/** A role with this many permissions is sorted once for all its users. Fewer take microseconds. */
export const SHARED_PERMISSIONS_MIN = 16;

/** The largest roles of a user that are shared. Each costs a check one more binary search. */
export const SHARED_ROLES_MAX = 4;
