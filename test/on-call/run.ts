// Checks that alerts and metrics are true, and that the manual leads to the cause of an incident.
import { runSuite } from '../support/suite.ts';
import { DIAGNOSES } from './diagnoses.ts';
import { FAULTS } from './faults.ts';
import { METRICS } from './metrics.ts';
import { OPERATOR_FAULTS } from './operator-faults.ts';
import { RULES } from './rules.ts';

const GROUPS = {
  rules: RULES,
  metrics: METRICS,
  incidents: DIAGNOSES,
  faults: { ...FAULTS, ...OPERATOR_FAULTS },
};

await runSuite({
  title: 'on-call',
  lanes: 3,
  parts: Object.entries(GROUPS).flatMap(([group, checks]) =>
    Object.entries(checks).map(([name, check]) => ({
      name,
      groups: [group],
      run: (tally) => tally.runBeside(name, async () => (await check()) ?? ''),
    })),
  ),
});
