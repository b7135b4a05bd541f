// Writes client/etcd3/gen/rpc.ts from the table of messages. Runs from the repository's root, after
// `npm run gen:proto`: `npm run gen:etcd3`.
import { writeFileSync } from 'node:fs';
import { emitEtcd3 } from './proto/emit-etcd3.ts';

writeFileSync('client/etcd3/gen/rpc.ts', emitEtcd3());
