// Measures what a running program holds, through probe.mjs, its metrics and its files.

import { readdirSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { figureOf } from '../kubernetes/operator-process.ts';
import { ROOT } from '../support/paths.ts';

export const PROBE: string = join(ROOT, 'test/age/probe.mjs');

export interface Program {
  readonly name: string;
  readonly pid: () => number;
  readonly metricsUrl?: string;
  readonly dataDir?: string;
}

/** Amounts by program and resource, such as "client heap". */
export type Held = Readonly<Record<string, number>>;

/** `probes` is the programs' AGE_PROBES. `planted` names a resource that leaks from now on. */
export async function measure(
  probes: string,
  programs: readonly Program[],
  planted = '',
): Promise<Held> {
  const each = programs.map(async ({ name, pid, metricsUrl, dataDir }) => {
    const shown = metricsUrl === undefined ? {} : await readMetrics(metricsUrl);
    const files =
      dataDir === undefined ? {} : { files: readdirSync(dataDir, { recursive: true }).length };
    const socket = connect(join(probes, String(pid())));
    socket.write(planted.startsWith(`${name} `) ? planted.slice(name.length + 1) : 'none');
    const held = { ...((await json(socket)) as Held), ...shown, ...files };
    return Object.entries(held).map(([resource, amount]) => [`${name} ${resource}`, amount]);
  });
  return Object.fromEntries((await Promise.all(each)).flat());
}

/** The streams that a client leaves open show in the metrics of its server. */
async function readMetrics(url: string): Promise<Held> {
  const text = await (await fetch(url)).text();
  const callsOf = (state: string): number => figureOf(text, `grpc_server_${state}_total`, []);
  return {
    series: text.match(/^\w/gm)?.length ?? 0,
    streams: callsOf('started') - callsOf('handled'),
  };
}
