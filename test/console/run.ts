// Goal: the console does what docs/console.md says. Method: headless Chromium uses the page of real
// members by roles and labels, and axe audits each view. A failure names the step.
// `npm run test:slow -- console [views] [daily] [edges] [sessions] [failures] [tenants] [outage] [disks] [tls] [scroll] [origins]`
// `--screenshots` retakes the manual's pictures. CHROMIUM_BIN names the browser.

import { chromium } from 'playwright-core';
import { runSuite } from '../support/suite.ts';
import { ACCESS_STEPS, TLS_SETTING, TLS_STEPS } from './access-steps.ts';
import { DAILY_STEPS } from './daily-steps.ts';
import { DISK_SETTING, DISK_STEPS } from './disk-steps.ts';
import { EDGE_STEPS } from './edge-steps.ts';
import { FAILURE_STEPS } from './failure-steps.ts';
import { checkOrigins, FOREIGN_NAME } from './origin-steps.ts';
import { OUTAGE_SETTING, OUTAGE_STEPS } from './outage-steps.ts';
import { SCROLL_SETTING, SCROLL_STEPS } from './scroll-steps.ts';
import { SESSION_STEPS } from './session-steps.ts';
import { withStage } from './stage.ts';
import { TENANT_STEPS } from './tenant-steps.ts';
import { VIEW_STEPS } from './view-steps.ts';

const STORIES = [
  ['views', { memberCount: 3 }, { ...VIEW_STEPS, ...ACCESS_STEPS }],
  ['daily', { memberCount: 1 }, DAILY_STEPS],
  ['edges', { memberCount: 1 }, EDGE_STEPS],
  ['sessions', { memberCount: 1 }, SESSION_STEPS],
  ['failures', { memberCount: 1 }, FAILURE_STEPS],
  ['tenants', { memberCount: 1 }, TENANT_STEPS],
  ['outage', OUTAGE_SETTING, OUTAGE_STEPS],
  ['disks', DISK_SETTING, DISK_STEPS],
  ['tls', TLS_SETTING, TLS_STEPS],
  ['scroll', SCROLL_SETTING, SCROLL_STEPS],
] as const;

const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM_BIN'] ?? '/usr/bin/chromium',
  args: [`--host-resolver-rules=MAP *${FOREIGN_NAME} 127.0.0.1`],
});
await runSuite({
  title: 'console',
  around: (_tally, runParts) => runParts().finally(() => browser.close()),
  parts: [
    ...STORIES.map(([name, setting, steps]) => ({
      name,
      run: (tally) =>
        tally.tell(name, (told) =>
          withStage(browser, setting, async (stage) => {
            for (const [title, step] of Object.entries(steps)) {
              await told.run(title, async () => String((await step(stage)) ?? ''));
            }
          }),
        ),
    })),
    {
      name: 'origins',
      run: (tally) => tally.run('pages of other sites are refused', () => checkOrigins(browser)),
    },
  ],
});
