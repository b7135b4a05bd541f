// The version of etcd-ts itself, apart from the etcd version that clients and peers are told.

/** As in package.json; `npm run release` sets both. */
export const RELEASE = '0.3.0';
