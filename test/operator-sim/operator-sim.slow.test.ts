// Goal: no history of faults, restarts and edits makes the planner break a rule, and each one ends
// well. Method: random histories against a model of Kubernetes and etcd, by seed; rules are checked
// at each step, convergence at the end. A failure prints its seed and the end of its trace; `SEED=n
// npx vitest run test/operator-sim` runs that one alone, and `SEEDS=5000 FIRST=1` many. A seed that
// finds a bug goes into regressions.test.ts.
import { describe, expect, it } from 'vitest';
import { runHistory } from './history.ts';

const SEEDS = Number(process.env['SEEDS'] ?? '40');
const FIRST = Number(process.env['FIRST'] ?? '1');
const ONE = process.env['SEED'];

describe('histories', () => {
  it(`of ${SEEDS} seeds keep the rules and converge`, { timeout: 3_600_000 }, () => {
    if (ONE !== undefined) {
      const { trace } = runHistory(Number(ONE));
      console.log(trace.join('\n'));
      return;
    }
    const failures: string[] = [];
    for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
      try {
        runHistory(seed);
      } catch (error) {
        failures.push(String(error));
      }
    }
    const heads = failures.map((failure) => failure.split('\n')[0]).join('\n');
    expect(`${heads}\n${failures[0] ?? ''}`, `${failures.length} of ${SEEDS} failed`).toBe('\n');
  });
});
