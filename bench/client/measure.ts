// Runs one round for one client library in a separate process. Arguments: library, endpoint and the
// number of events under `events/`. Prints the figures as JSON, keyed by row title.
import { flushOutput, writeOut } from '../../lib/process/output.ts';
import { DRIVERS } from './drivers.ts';

const IN_FLIGHT = 64;
const WARM_UP_MS = 700;
const MEASURE_MS = 1500;

const [name = '', endpoint = '', events = ''] = process.argv.slice(2);
const driver = await DRIVERS[name]?.(endpoint);
if (driver === undefined) throw new Error(`unknown client library ${name}`);
const figures: Record<string, number> = {};
const value = 'v'.repeat(256);

await driver.put('key', value);
figures['memory after the first call, MB'] = process.memoryUsage.rss() / 1e6;
for (const unit of ['put', 'get'] as const) {
  const call = (): Promise<unknown> => driver[unit]('key', value);
  await callFor(WARM_UP_MS, call);
  await measure(unit, () => callFor(MEASURE_MS, call));
}
await measure('watch event', () =>
  driver.replay('events/', Number(events)).then(() => Number(events)),
);
figures['memory after the load, MB'] = process.memoryUsage.rss() / 1e6;
writeOut(JSON.stringify(figures));
await flushOutput();
process.exit();

async function measure(unit: string, run: () => Promise<number>): Promise<void> {
  const [beginMs, before] = [performance.now(), process.cpuUsage()];
  const count = await run();
  const { user, system } = process.cpuUsage(before);
  figures[`${unit}s a second`] = (count * 1000) / (performance.now() - beginMs);
  figures[`client CPU per ${unit}, µs`] = (user + system) / count;
}

async function callFor(durationMs: number, call: () => Promise<unknown>): Promise<number> {
  const endMs = performance.now() + durationMs;
  let count = 0;
  const loop = async (): Promise<void> => {
    for (; performance.now() < endMs; count++) await call();
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, loop));
  return count;
}
