// Goal: a flag that is given twice has the value that etcd's parser gives it (the Set methods in
// pkg/flags and pkg/featuregate). A failure means a setting that is dropped without a word.
import { expect, it } from 'vitest';
import { parseFeatureGates } from '../../../server/config/feature-gates.ts';
import { parseCommandLine } from '../../../server/config/flags.ts';

function given(name: string, ...texts: string[]) {
  const line = parseCommandLine(texts.map((text) => `--${name}=${text}`));
  if (line.kind !== 'flags') throw new Error(JSON.stringify(line));
  return line.values.get(name);
}

it.each([
  [['InitialCorruptCheck=true', 'CompactHashCheck=true'], true, true],
  [['InitialCorruptCheck=true,CompactHashCheck=true', 'CompactHashCheck=false', ''], true, false],
  [['CompactHashCheck=false', 'AllAlpha=true'], true, false],
  [['AllAlpha=true', 'InitialCorruptCheck=false'], false, true],
  [['AllAlpha=true', 'AllAlpha=false'], true, true],
])('adds up the feature gates %j', (texts, initialCorruptCheck, compactHashCheck) => {
  expect(parseFeatureGates(String(given('feature-gates', ...texts)))).toMatchObject({
    gates: { initialCorruptCheck, compactHashCheck },
  });
});

it.each([
  ['listen-client-urls', 'http://127.0.0.1:1', 'http://127.0.0.1:2'],
  ['cors', 'http://a:1', 'http://b:1'],
  ['host-whitelist', 'a', 'b'],
  ['log-outputs', 'stderr', 'stdout'],
  ['cipher-suites', 'A', 'B'],
  ['peer-cert-allowed-cn', 'a', 'b'],
  ['discovery-endpoints', 'a:1', 'b:1'],
  ['initial-cluster', 'a=http://a:1', 'b=http://b:1'],
])('keeps the last --%s', (name, first, last) => {
  expect(given(name, first, last)).toEqual(given(name, last));
});

// etcd ignores the second flag here. Doing so would open a port that earlier releases left closed.
it('lets one URL of a list replace that list', () => {
  const last = 'http://127.0.0.1:2';
  expect(given('listen-client-urls', `http://127.0.0.1:1,${last}`, last)).toHaveLength(1);
});
