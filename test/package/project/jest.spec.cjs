// The example of a test for Jest, without any configuration or transform.

const { afterAll, afterEach, beforeAll, expect, test } = require('@jest/globals');
const { useEtcd } = require('etcd-ts/testing');

const etcd = useEtcd({ beforeAll, afterEach, afterAll });

test.each(['a', 'b'])('%s is the only key', async (key) => {
  await etcd.client.kv.put(key, 'value');
  expect((await etcd.client.kv.get('', { prefix: true })).count).toBe(1);
});
