// The start of a command line with which the kernel ends a child when we end, even by SIGKILL.
import { existsSync } from 'node:fs';

const SETPRIV = '/usr/bin/setpriv';

export const TIED: readonly string[] = existsSync(SETPRIV) ? [SETPRIV, '--pdeathsig', 'KILL'] : [];

/** The same for all its descendants, which also end with the child. Needs root. */
export const TIED_TREE: readonly string[] = [...TIED, 'unshare', '--pid', '--kill-child'];
