// The version of etcd-ts itself, as opposed to the etcd version reported to clients and peers.

/** As in package.json; `npm run release` sets both. */
export const RELEASE = '0.8.0';
