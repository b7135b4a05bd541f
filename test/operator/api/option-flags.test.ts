// Goal: a field of `options` reaches its flag in a form that the server parses. A failure means
// Pods that do not start.
import { expect, it } from 'vitest';
import { ETCD_FLAGS } from '../../../operator/api/gen/etcd-flags.ts';
import { OPTION_FLAGS } from '../../../operator/api/option-flags.ts';

const UNITS = {
  bool: ['text'],
  duration: ['text'],
  text: ['text'],
  number: ['bytes', 'milliseconds', 'number'],
};

it.each(OPTION_FLAGS)('the unit of $field fits --$flag', ({ flag, unit }) => {
  expect(UNITS[new Map(ETCD_FLAGS).get(flag)]).toContain(unit);
});
