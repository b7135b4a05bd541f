// `etcdutl reset-password`: the way back for someone who has a member's files, but not root's
// password. The member applies it at its next start.

import { existsSync } from 'node:fs';
import { cleanPath } from '../../lib/base/clean-path.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { shownName } from '../../lib/base/password-request.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { askSecret, readInput } from '../../lib/command-line/terminal.ts';
import { SECRET_LINE_BYTES_MAX } from '../../lib/process/limits.ts';
import { writeOut } from '../../lib/process/output.ts';
import { decodeText } from '../../lib/process/text-file.ts';
import { BCRYPT_COST_DEFAULT } from '../../server/config/limits.ts';
import { loadBcrypt } from '../../server/identity/bcrypt.ts';
import { PASSWORD_BYTES_MAX } from '../../server/identity/limits.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import {
  passwordRequestPath,
  writePasswordRequest,
} from '../../server/storage/password-request.ts';
import { textFlag } from '../flag-specs.ts';

const NAME_ONLY = '--user takes a name without a password, which is read from standard input';

export const resetPasswordCommand: Command = {
  use: 'reset-password --data-dir {data dir}',
  short: "Sets root's password at a member's next start; reads it from a prompt or a pipe",
  flags: [
    textFlag('data-dir', 'data directory of a voting member'),
    textFlag(
      'user',
      'user that gets the password and the role root, and is added if it is missing',
      'root',
    ),
  ],
  run: reset,
};

async function reset({ flags, args }: Invocation): Promise<void> {
  if (args.length > 0) throw badArgs('the password is read from standard input, not an argument');
  const [dataDir, user] = [cleanPath(flags.text('data-dir')), flags.text('user')];
  if (dataDir === '' || user === '') throw badArgs('--data-dir and --user must not be empty');
  const paths = dataPaths(dataDir);
  if (!existsSync(paths.snap)) {
    const reason = 'is not the data directory of a member, or cannot be read';
    // The operator's volumes have the data directory in this folder.
    const inside = existsSync(dataPaths(`${dataDir}/data`).snap) ? `; try ${dataDir}/data` : '';
    throw new ExitError(Exit.error, `${dataDir} ${reason}${inside}`);
  }
  // Other names may have a colon, as those from certificates do.
  if (user.startsWith('root:')) throw badArgs(NAME_ONLY);
  const password = await readPassword(shownName(user));
  if (user.endsWith(`:${password}`)) throw badArgs(NAME_ONLY);
  const isReplacing = existsSync(passwordRequestPath(paths));
  const bcrypt = await loadBcrypt();
  const hash = await bcrypt.hash(password, await bcrypt.genSalt(BCRYPT_COST_DEFAULT, 'a'));
  try {
    writePasswordRequest(paths, { user, hash, createdMs: Date.now() });
  } catch (cause) {
    throw new ExitError(Exit.error, `cannot write to ${dataDir}: ${messageOf(cause)}`, { cause });
  }
  if (isReplacing) writeOut('This replaces an earlier request, which has not been applied.\n');
  if (user !== 'root') {
    writeOut(
      `The user ${JSON.stringify(shownName(user))} will get the role root, and is added if it is missing.\n` +
        `To change only a password, delete ${passwordRequestPath(paths)} and use etcdctl user passwd.\n`,
    );
  }
  writeOut('Restart this member within an hour. The password changes when it starts.\n');
}

async function readPassword(user: string): Promise<string> {
  const { isTTY } = process.stdin;
  const password = isTTY
    ? await askSecret(`New password of ${user}: `)
    : decodeText(await readInput(SECRET_LINE_BYTES_MAX)).replace(/[\r\n]+$/, '');
  if (password === '') throw badArgs('empty password');
  if (password.includes('\ufffd') || password.includes('\0'))
    throw badArgs('the password is not UTF-8 text');
  if (/[\r\n]/.test(password)) throw badArgs('the password has more than one line');
  if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
    throw badArgs(`the password is longer than ${PASSWORD_BYTES_MAX} bytes`);
  }
  if (isTTY && (await askSecret('Type it again: ')) !== password) {
    throw badArgs('given passwords are different');
  }
  return password;
}
