// Runs calls.go through one outage of three members, and prints its results as JSON. Needs new
// network and mount namespaces. Arguments: folder, OUTAGE or OUTAGE/password, server, load.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { printLine } from '../../../../lib/process/output.ts';
import { expect, kindOf } from '../../../support/failure.ts';
import { TIED } from '../../../support/tied.ts';
import { delay, until } from '../../../support/until.ts';
import { enableAuth, RECOVERY_MS, ROOT, Site } from '../site.ts';
import { OUTAGES, type Result } from './table.ts';

/** By then every member knows whether it has a leader. */
const SETTLED_MS = 7000;
/**
 * A waiting write times out every 7 s, and fails on either server if it has just reached a new
 * leader. The outage therefore ends soon after the first timeout, and long before the second.
 */
const CALLING_MS = 8000;

const [folder, row, bin, loadBin] = process.argv.slice(2);
const [outage, hasPassword] = row.split('/');
const site = await Site.create(folder, 3, false);

const outcome = await trial().catch((error) => ({ error: `${error.stack}`, kind: kindOf(error) }));
site.saveLogs();
printLine(JSON.stringify(outcome));
process.exit();

async function trial(): Promise<Result[]> {
  const { hosts } = site;
  for (const host of hosts) void site.supervise(host, bin, hosts, []);
  if (hasPassword) await enableAuth((await site.leaderOf(hosts)).client);
  const leader = await site.leaderOf(hosts);
  const [target, other] = hosts.filter((host) => host !== leader);
  const endpoints = [target, other, leader].map(({ endpoint }) => endpoint);
  const [command, ...args] = [...TIED, loadBin, hasPassword ? ROOT.password : '', ...endpoints];
  const go = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(go, 'close');
  const lines: Result[] = [];
  createInterface(go.stdout).on('line', (line) => lines.push(JSON.parse(line)));
  await until('the clients', () => lines.length > 0, RECOVERY_MS);

  await Promise.all([OUTAGES[outage](site, target), delay(SETTLED_MS)]);
  go.stdin.write('settled\n');
  await delay(CALLING_MS);
  site.heal();
  await (await site.leaderOf(hosts)).client.kv.put('last', '');
  go.stdin.end('over\n');
  expect((await closed)[0] === 0, 'the Go program has failed');
  return lines.slice(1);
}
