// Runs one procedure inside the namespaces that run.ts has made. Prints the kind of a failure.
import { deepStrictEqual, ok } from 'node:assert';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import { attempt, logKeeper } from '../support/attempt.ts';
import { kindOf } from '../support/failure.ts';
import { placeOf } from './blocks.ts';
import { PROCEDURES } from './procedures/all.ts';
import { Site } from './site.ts';

const [name = '', folder = '', prepared = ''] = process.argv.slice(2);
const procedure = PROCEDURES.find((each) => each.name === name.replace(/-plain$/, ''));
ok(procedure !== undefined && process.pid === 1, 'use: npm run test:slow -- manual');
const site = new Site(folder, procedure.isCluster === true && name === procedure.name);

const { note, reason, error } = await attempt(async () => {
  try {
    await procedure.run(site, prepared && site.share(prepared, 'prepared'));
  } finally {
    for (const { endpoint, log } of site.machines) logKeeper(endpoint)(log);
  }
  const skipped = Object.values(procedure.blocks).filter((block) => !site.followed.has(block));
  deepStrictEqual(skipped.map(placeOf), [], `not followed: ${skipped.map(placeOf)}`);
  return `${site.followed.size} blocks`;
});
if (reason !== undefined) printErrorLine(reason);
printLine(reason === undefined ? note : kindOf(error));
process.exit(reason === undefined ? 0 : 1);
