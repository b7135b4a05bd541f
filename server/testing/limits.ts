// The limits of an etcd inside a test, each with its reason.

/** Below the ports that systems choose themselves, and those of etcd's end-to-end tests. */
export const PORT_FIRST = 13_000;
export const PORT_END = 20_000;

/** Enough to find a free port when nine of ten are taken. */
export const PORT_ATTEMPTS_MAX = 100;

/** How often a state is looked at that a test waits for; most are there after one round trip. */
export const POLL_MS = 2;

/** Dozens of elections: what has not happened by then never will, even on a busy machine. */
export const WAIT_MS_MAX = 30_000;

/** Half of etcd's defaults: a quick failover, and still no elections because a machine is busy. */
export const CLUSTER_HEARTBEAT_MS = 50;
export const CLUSTER_ELECTION_MS = 500;

/** Two more than etcd recommends; connections grow with the square of it. */
export const MEMBERS_MAX = 9;

/** bcrypt's lowest cost: a login takes a millisecond instead of sixty. */
export const BCRYPT_COST = 4;

/** The longest delay that a timer of Node's takes. */
export const DELAY_MS_MAX = 0x7fff_ffff;

/** Turns of the event loop in which a closed socket is told up to its gRPC channel, with spare. */
export const DISCONNECT_TURNS = 10;
