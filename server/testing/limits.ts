// Limits and defaults of an etcd inside a test.

/** Below the ephemeral ports and those of etcd's end-to-end tests. */
export const PORT_FIRST = 13_000;
export const PORT_END = 20_000;

/** Enough to find a free port when nine of ten are taken. */
export const PORT_ATTEMPTS_MAX = 100;

/** The polling interval for awaited states. Most are reached after one round trip. */
export const POLL_MS = 2;

/** Enough for dozens of elections, even on a busy machine. */
export const WAIT_MS_MAX = 30_000;

/** Half of etcd's defaults: fast failover without spurious elections on a busy machine. */
export const CLUSTER_HEARTBEAT_MS = 50;
export const CLUSTER_ELECTION_MS = 500;

/** Two more than etcd recommends. The number of connections grows quadratically. */
export const MEMBERS_MAX = 9;

/** bcrypt's lowest cost: a login takes a millisecond instead of sixty. */
export const BCRYPT_COST = 4;

/** The maximum delay of a Node timer. */
export const DELAY_MS_MAX = 0x7fff_ffff;

/** Turns for a socket's close to reach its gRPC channel, with a margin. */
export const DISCONNECT_TURNS = 10;
