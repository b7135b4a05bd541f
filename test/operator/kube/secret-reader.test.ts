// Goal: the cache of Secrets keeps those in use, however many, and does not grow with unused ones.
// A failure means calls to members without their certificate, or a leak.
import { afterEach, expect, it, vi } from 'vitest';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import {
  SECRET_UNUSED_MS,
  SECRETS_KNOWN_MAX,
  SecretReader,
} from '../../../operator/kube/secret-reader.ts';
import { plainConnection } from './plain-connection.ts';

afterEach(() => vi.useRealTimers());

it('evicts only Secrets that have not been read for long', () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  const reader = new SecretReader(new KubeApi(new Rest(plainConnection('http://127.0.0.1:1'))));
  const names = Array.from({ length: 6_000 }, (_, index) => `s${index}`);
  const read = (some: readonly string[]): void => {
    for (const name of some) reader.remember({ namespace: 'db', name }, () => name, {});
  };
  const known = (some: readonly string[]): number =>
    some.filter((name) => reader.known(`db/${name}`) === name).length;
  read(names);
  expect(known(names)).toBe(names.length);
  vi.setSystemTime(Date.now() + SECRET_UNUSED_MS);
  read(names.slice(3_000));
  expect(known(names.slice(3_000))).toBe(3_000);
  expect(known(names)).toBe(SECRETS_KNOWN_MAX);
});
