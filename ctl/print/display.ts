// Prints results in the selected output format.

import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import { writeError, writeOut } from '../../lib/process/output.ts';
import { jsonText } from './go-json.ts';
import type { Printer } from './printer.ts';
import { drawTable } from './table.ts';
import { Unsupported } from './unsupported.ts';

const FORMATS = ['simple', 'fields', 'json', 'protobuf', 'table'] as const;

export type Format = (typeof FORMATS)[number];

export class Display {
  readonly format: Format;
  readonly isHex: boolean;

  constructor(flags: FlagSet) {
    const format = FORMATS.find((one) => one === flags.text('write-out'));
    if (format === undefined) throw new ExitError(Exit.badFeature, 'unsupported output format');
    this.format = format;
    this.isHex = flags.bool('hex');
  }

  /** Throws ExitError if the response does not support the format. */
  show<Answer>(printer: Printer<Answer>, answer: Answer): void {
    const { isHex } = this;
    switch (this.format) {
      case 'simple':
        if (printer.problems !== undefined) writeError(printer.problems(answer));
        writeOut(printer.simple(answer, isHex));
        break;
      case 'fields':
        if (printer.fields === undefined) throw new Unsupported('fields');
        writeOut(printer.fields(answer, isHex).join(''));
        break;
      case 'json':
        writeOut(`${jsonText(printer.json(answer, isHex))}\n`);
        break;
      case 'protobuf':
        if (printer.protobuf === undefined) throw new Unsupported('protobuf');
        writeOut(printer.protobuf(answer));
        break;
      case 'table':
        if (printer.table === undefined) throw new Unsupported('table');
        writeOut(drawTable(printer.table(answer)));
        break;
    }
    if (printer.notes !== undefined && this.format !== 'json') writeError(printer.notes(answer));
  }
}
