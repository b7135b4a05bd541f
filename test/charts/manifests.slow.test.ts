// Goal: what Helm renders for a plain installation is what is in the repository, so
// that `helm install` and `kubectl apply` give the same operator. Method: generate again and
// compare. A failure means that operator/api or a chart was changed without `npm run gen:charts`.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadChart, parseObjects, renderObjects } from '../../scripts/charts/chart.ts';
import { manifestFiles, OPERATOR_NAMESPACE } from '../../scripts/charts/generated-files.ts';

const ROOT = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const chart = loadChart(join(ROOT, 'charts/etcd-ts-operator'));

it.each([...manifestFiles(ROOT)])('%s is up to date', (path, text) => {
  expect(read(path)).toBe(text);
});

describe('the operator chart and the plain manifests', () => {
  const release = { name: 'etcd-ts-operator', namespace: OPERATOR_NAMESPACE };

  it('have the same CustomResourceDefinitions', () => {
    const rendered = renderObjects(chart, release, { crds: { keep: false } });
    for (const plural of ['etcdclusters', 'etcdmembers']) {
      const [plain] = parseObjects(plural, read(`manifests/crds/${plural}.yaml`));
      const fromChart = rendered.find(({ metadata }) => metadata.name === `${plural}.etcd-ts.io`);
      expect(fromChart).toEqual(plain);
    }
  });

  it('have the same objects but for tests, and differ in what means something to Helm only', () => {
    const plain = parseObjects('operator', read('manifests/operator.yaml'));
    const rendered = renderObjects(chart, release).filter(
      ({ kind, metadata }) =>
        kind !== 'CustomResourceDefinition' && metadata.annotations?.['helm.sh/hook'] === undefined,
    );
    const names = (objects: typeof plain): readonly string[] =>
      objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`).sort();
    expect(names(plain)).toEqual(['Namespace/etcd-ts-system', ...names(rendered)].sort());
    expect(JSON.stringify(plain)).not.toMatch(/helm/i);
  });
});
