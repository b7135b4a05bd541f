// `npm run bench:testing`: measures each step of running etcd inside a new test process. The
// package is imported by name, so that the files that users load are measured.
import { printLine } from '../lib/process/output.ts';
import type * as Testing from '../server/testing/index.ts';

const ENTRY = 'etcd-ts/testing';
const FURTHER_COUNT = 99;

printLine('| step | ms | CPU ms | resident MB added |\n| --- | ---: | ---: | ---: |');
const { startCluster, startEtcd }: typeof Testing = await row('import', 1, () => import(ENTRY));
const first = await row('first startEtcd', 1, () => startEtcd());
await row('first put', 1, () => first.client.kv.put('key', 'value'));
await row('reset', 1, first.reset);
const all: Testing.TestServer[] = [first, await row('startCluster of 3', 1, () => startCluster())];
await row(`each of ${FURTHER_COUNT} more startEtcd`, FURTHER_COUNT, async () => {
  for (let i = 0; i < FURTHER_COUNT; i++) all.push(await startEtcd());
});
await Promise.all(all.map(({ stop }) => stop()));

/** Prints the cost of `step` divided by `count`. */
async function row<T>(name: string, count: number, step: () => Promise<T>): Promise<T> {
  const rssBytes = process.memoryUsage.rss();
  const cpu = process.cpuUsage();
  const startMs = performance.now();
  const result = await step();
  const tookMs = performance.now() - startMs;
  const { user, system } = process.cpuUsage(cpu);
  const figures = [tookMs, (user + system) / 1000, (process.memoryUsage.rss() - rssBytes) / 1e6];
  printLine(`| ${name} | ${figures.map((figure) => (figure / count).toFixed(1)).join(' | ')} |`);
  return result;
}
