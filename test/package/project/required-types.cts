// The example of TypeScript that is compiled to CommonJS.

import assert = require('node:assert');
import etcd = require('etcd-ts');
import testing = require('etcd-ts/testing');

async function main(): Promise<void> {
  await using server = await testing.startEtcd();
  assert.ok(server.client instanceof etcd.EtcdClient);
  assert.strictEqual((await import('etcd-ts')).EtcdClient, etcd.EtcdClient);
}

void main();
