// Saves what this release stores in Kubernetes, for the tests of later ones: the objects of a
// running cluster in the model, and the samples.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { loadAll } from 'js-yaml';
import { Prng } from '../../lib/base/prng.ts';
import { RELEASE } from '../../lib/base/release.ts';
import { API_VERSION } from '../../operator/api/etcd-cluster.ts';
import { settle } from './history.ts';
import { World } from './world.ts';

const world = new World({ replicas: 3 }, new Prng(1));
settle(world, []);
const running = { cluster: world.api.cluster };
for (const kind of ['members', 'pods', 'claims', 'services']) {
  running[kind] = [...world.api[kind].values()];
}
const samples = readdirSync('manifests/samples')
  .flatMap((file) => loadAll(readFileSync(`manifests/samples/${file}`, 'utf8')))
  .filter((object) => object?.apiVersion === API_VERSION);
const file = `test/fixtures/formats/resources/${RELEASE}.json`;
writeFileSync(file, `${JSON.stringify({ running, samples })}\n`);
