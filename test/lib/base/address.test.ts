// Goal: two URLs count as one member exactly when they lead to the same port. Method: spellings
// that etcd takes. A failure means a member that cannot join by another spelling, or two members on
// one address.
import { expect, it } from 'vitest';
import { addressOf } from '../../../lib/base/address.ts';

it.each([
  ['http://[::1]:2380', 'http://[0:0:0:0:0:0:0:1]:2380'],
  ['http://[fd00::A]:2380', 'http://[FD00:0::000a]:2380'],
  ['http://10.0.0.1:2380', 'http://[::ffff:10.0.0.1]:2380'],
  ['http://node-a:2380', 'HTTP://Node-A:2380'],
  ['http://a:2380', ' http://a:02380/ '],
  ['http://a:', 'http://a:80'],
  ['https://a', 'https://a:443'],
  ['unix:///x/y', 'unix:///x/y'],
])('%s is %s', (left, right) => {
  expect(addressOf(left)).toBe(addressOf(right));
});

it.each([
  ['http://a:1', 'https://a:1'],
  ['http://a:1', 'http://a:2'],
  ['http://a:1', 'http://b:1'],
  // A name that ends in a dot is not searched for in other domains: only resolving tells.
  ['http://a.b:1', 'http://a.b.:1'],
  ['http://localhost:1', 'http://127.0.0.1:1'],
  ['http://[fe80::1%25eth0]:1', 'http://[fe80::1%25eth1]:1'],
  ['unix:///x/Y', 'unix:///x/y'],
  ['http://a:1/x', 'http://a:1'],
])('%s is not %s', (left, right) => {
  expect(addressOf(left)).not.toBe(addressOf(right));
});
