// Keeps an incident running until SIGINT or SIGTERM, and then names its culprit. See README.md.

import { randomInt } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import { delay } from '../support/until.ts';
import { INCIDENTS } from './incidents.ts';
import { stage, withSite } from './site.ts';

const [name = ''] = process.argv.slice(2);
if (!Object.hasOwn(INCIDENTS, name)) {
  printErrorLine(`name an incident: ${Object.keys(INCIDENTS).join(', ')}`);
  process.exit(2);
}
const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stop.abort());
await withSite('healthy', (site) =>
  stage(site, INCIDENTS[name], randomInt(2 ** 31), async ({ address, prefix }) => {
    const member = site.serving;
    const path = `${member.dataDir}.log`;
    printLine(
      `export ETCDCTL_ENDPOINTS=${member.url}\nlog: ${path}\nto end it: kill ${process.pid}`,
    );
    for (let written = 0; !stop.signal.aborted; await delay(500)) {
      const { log } = member;
      appendFileSync(path, log.slice(written));
      written = log.length;
    }
    printLine(`the culprit was ${address}, with the keys of ${prefix}`);
  }),
);
process.exit();
