// The error for an unsupported output format.
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';

export class Unsupported extends ExitError {
  constructor(format: string) {
    super(Exit.badFeature, `${format} not supported as output format`);
  }
}
