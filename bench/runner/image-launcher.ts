// Runs our server from the files of the container image: its Node.js, libraries and variables.
// Needs root. The member keeps its process ID, so that its usage can be read.

import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { imageConfig } from '../../scripts/image/image-config.ts';

/** Builds the image's files, and returns a program that takes the server's flags. */
export function buildImageLauncher(root: string): string {
  const folder = join(root, '.cache/bench-image');
  rmSync(folder, { recursive: true, force: true });
  const build = ['dist/scripts/build-image.js', '--rootfs', join(folder, 'root')];
  execFileSync(process.execPath, build, { cwd: root, stdio: 'inherit' });
  const { Env, Cmd } = imageConfig();
  const script = `#!/bin/sh
exec unshare --mount sh -ec '
  for path in /proc /sys /dev "\${TMPDIR:-/tmp}"; do
    mkdir -p "$0$path"
    mount --rbind "$path" "$0$path"
  done
  exec env -i ${Env.join(' ')} "$(command -v chroot)" "$0" ${Cmd.join(' ')} "$@"
' "$(dirname "$0")/root" "$@"
`;
  const launcher = join(folder, 'etcd');
  writeFileSync(launcher, script, { mode: 0o755 });
  return launcher;
}
