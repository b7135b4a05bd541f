// Collects failures and measurements, one per round, by row, program and figure.
import { printErrorLine } from '../../lib/process/output.ts';

/** Records one measurement. */
export type Emit = (figure: string, value: number) => void;

export interface Measured {
  readonly figures: Record<string, number[]>;
  failure?: string;
}

/** By program. */
export type RowSamples = Record<string, Measured>;

export interface Samples {
  readonly rows: Readonly<Record<string, RowSamples>>;
  /** Records one measurement. */
  add(system: string, row: string, figure: string, value: number): void;
  fail(system: string, row: string, reason: string): void;
  values(system: string, row: string, figure: string): readonly number[];
  failure(system: string, row: string): string | undefined;
}

export function createSamples(rows: Record<string, RowSamples> = {}): Samples {
  const measured = (system: string, row: string): Measured => {
    rows[row] ??= {};
    rows[row][system] ??= { figures: {} };
    return rows[row][system];
  };
  return {
    rows,
    add: (system, row, figure, value) => {
      const { figures } = measured(system, row);
      figures[figure] = [...(figures[figure] ?? []), Number(value.toPrecision(6))];
    },
    fail: (system, row, reason) => {
      printErrorLine(`${system}, ${row} failed: ${reason}`);
      measured(system, row).failure = reason.split('\n')[0] ?? reason;
    },
    values: (system, row, figure) => rows[row]?.[system]?.figures[figure] ?? [],
    failure: (system, row) => rows[row]?.[system]?.failure,
  };
}
