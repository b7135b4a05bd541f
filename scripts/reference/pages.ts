// The generated pages of docs/reference: the script writes them, the test compares them.

import { ETCDCTL } from '../../ctl/commands/program.ts';
import { ETCDUTL } from '../../ctl/utl/program.ts';
import { operatorFlagsPage, programPage, serverFlagsPage } from './commands.ts';
import { DECISIONS_PAGE, decisionsPage } from './concerns.ts';
import { labelsPage } from './labels.ts';
import { memoryPage } from './memory.ts';
import { metricsPage } from './metrics.ts';
import { resourcesPage } from './resources.ts';

/** Texts by their paths from the repository's root. */
export async function referencePages(): Promise<ReadonlyMap<string, string>> {
  return new Map([
    ['docs/reference/flags.md', serverFlagsPage()],
    ['docs/reference/etcdctl.md', programPage(ETCDCTL)],
    ['docs/reference/etcdutl.md', programPage(ETCDUTL)],
    ['docs/reference/metrics.md', await metricsPage()],
    ['docs/reference/operator-flags.md', operatorFlagsPage()],
    ['docs/reference/resources.md', resourcesPage()],
    ['docs/reference/memory.md', memoryPage()],
    ['docs/reference/labels.md', labelsPage()],
    [DECISIONS_PAGE, decisionsPage()],
  ]);
}
