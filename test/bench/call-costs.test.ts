// The selection and publication of `call-costs`. A failure means a table that lacks kinds of call.

import { expect, it } from 'vitest';
import { renderPage } from '../../bench/runner/reference-page.ts';
import { readSettings } from '../../bench/runner/settings.ts';
import { NEWEST_ETCD, OURS } from '../../bench/runner/systems.ts';
import { ROOT } from '../support/paths.ts';

const namesOf = (...argv: string[]): string[] =>
  readSettings(['--etcd', 'none', ...argv], ROOT).callKinds.map(({ name }) => name);

it('selects kinds by a regular expression, but publishes only all of them', () => {
  expect(new Set(namesOf()).size).toBe(38);
  expect(namesOf('--calls', '1 MB|^idle')).toEqual(['get of 1 MB', 'put of 1 MB', 'idle second']);
  expect(() => namesOf('--calls', 'nothing')).toThrow('no kind of call matches nothing');
  expect(() => namesOf('--calls', 'put', '--publish')).toThrow('takes no --calls');
});

it('shows each figure on the reference page under its own name', () => {
  const runs = [{ date: '', commit: 'abc', machine: '', programs: '', command: '' }];
  const samples = {
    [OURS]: { figures: { 'login, µs': [9, 1, 2] } },
    [NEWEST_ETCD]: { figures: { 'login, µs': [4, 4, 4] } },
  };
  const page = renderPage([{ row: 'call-costs', section: '', about: '', runs, samples }]);
  expect(page.replace(/ +/g, ' ')).toContain('| login, µs | 2 (1–9) | 4 (4–4) | 0.50 |');
});
