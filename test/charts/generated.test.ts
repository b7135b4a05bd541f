// Goal: the generated files of the charts are current. Method: generate again and compare. A
// failure means that operator/api was changed without `npm run gen:charts`.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SERVER_VERSION } from '../../lib/base/version.ts';
import { DEFAULTS } from '../../operator/api/defaults.ts';
import { loadChart } from '../../scripts/charts/chart.ts';
import { chartFiles } from '../../scripts/charts/generated-files.ts';
import { IMAGE_REPOSITORY, imageConfig } from '../../scripts/image/image-config.ts';

const ROOT = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const chart = loadChart(join(ROOT, 'charts/etcd-ts-operator'));

it.each([...chartFiles()])('%s is up to date', (path, text) => {
  expect(read(path)).toBe(text);
});

it('charts and package have one version, and the image one name', () => {
  const { version }: { version: string } = JSON.parse(read('package.json'));
  const cluster = loadChart(join(ROOT, 'charts/etcd-ts-cluster'));
  expect([chart.about['appVersion'], cluster.about['appVersion']]).toEqual([version, version]);
  expect(chart.values['image']).toMatchObject({ repository: IMAGE_REPOSITORY });
  expect(read('charts/etcd-ts-cluster/templates/_helpers.tpl')).toContain(`"${IMAGE_REPOSITORY}"`);
  expect(read('charts/etcd-ts-operator/Chart.yaml')).toContain(`${IMAGE_REPOSITORY}:v${version}`);
  expect(imageConfig().User).toBe('65532:65532');
});

it('a cluster asks for the release that this tree is, unless told otherwise', () => {
  expect(DEFAULTS.version).toBe(SERVER_VERSION);
});
