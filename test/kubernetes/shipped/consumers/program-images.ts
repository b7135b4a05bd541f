// Images of real programs: Patroni with PostgreSQL from Debian, and CoreDNS from conda-forge, since
// Debian has none.

import { readdirSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { writeArchive } from '../../../../scripts/image/archive.ts';
import { fetchDebianPackages } from '../../../../scripts/image/debian-packages.ts';
import { USER_ID } from '../../../../scripts/image/image-config.ts';
import { debianLayer } from '../../../../scripts/image/layers.ts';
import type { Entry } from '../../../../scripts/image/tar-writer.ts';
import { mustRun } from '../../../support/run.ts';
import { ARCHITECTURE, CACHE, cachedImage, IMAGE_MS } from '../../nodes/images.ts';

export const PATRONI_IMAGE = 'etcd-ts.test/patroni:debian';
export const COREDNS_IMAGE = 'etcd-ts.test/coredns:1.8.4';

const PACKAGES = ['patroni', 'python3-etcd', 'postgresql-17', 'dash'];
/** PostgreSQL's compiler and Debian's own scripts would triple the image. */
const UNUSED = /llvm|libz3|perl|locales|l10n/;
const USER = `${USER_ID}:${USER_ID}`;

export function patroniImage(): Promise<string> {
  return cachedImage('patroni', async (output) => {
    const cache = join(CACHE, 'patroni');
    const base = debianLayer(ARCHITECTURE, cache);
    const configuration = join(cache, `debian-${ARCHITECTURE}/apt.conf`);
    const flags = ['-c', configuration, '--simulate', '--no-install-recommends'];
    const plan = await mustRun('apt-get', [...flags, 'install', ...PACKAGES], {
      timeoutMs: IMAGE_MS,
    });
    const names = plan.match(/(?<=^Inst )\S+/gm).filter((name) => !UNUSED.test(name));
    const packages = fetchDebianPackages(names, ARCHITECTURE, cache);
    const entries: Entry[] = [
      ...packages.flatMap(({ root }) => filesIn(root)),
      { kind: 'link', path: '/bin', target: 'usr/bin' },
    ];
    await writeArchive({
      layers: [base, { name: 'Debian: Patroni', entries }],
      architecture: ARCHITECTURE,
      config: { Env: ['PATH=/usr/lib/postgresql/17/bin:/usr/bin'], User: USER },
      references: [PATRONI_IMAGE],
      output,
    });
  });
}

export function corednsImage(): Promise<string> {
  return cachedImage('coredns', async (output) => {
    const cache = join(CACHE, 'coredns');
    const prefix = join(cache, 'root');
    const flags = ['--yes', '--quiet', '--override-channels', '--channel=conda-forge'];
    await mustRun('micromamba', ['create', ...flags, `--prefix=${prefix}`, 'coredns=1.8.4'], {
      timeoutMs: IMAGE_MS,
    });
    const source = join(prefix, 'bin/coredns');
    const program: Entry = { kind: 'copy', path: '/usr/bin/coredns', mode: 0o755, source };
    await writeArchive({
      layers: [debianLayer(ARCHITECTURE, cache), { name: 'CoreDNS', entries: [program] }],
      architecture: ARCHITECTURE,
      config: { Env: ['PATH=/usr/bin'], User: USER },
      references: [COREDNS_IMAGE],
      output,
    });
  });
}

function filesIn(root: string): readonly Entry[] {
  return readdirSync(root, { recursive: true, withFileTypes: true }).flatMap((found): Entry[] => {
    const source = join(found.parentPath, found.name);
    const path = source.slice(root.length);
    if (!path.startsWith('/usr/') || /^\/usr\/share\/(?:doc|man|locale)\//.test(path)) return [];
    if (found.isSymbolicLink()) return [{ kind: 'link', path, target: readlinkSync(source) }];
    if (!found.isFile()) return [];
    return [{ kind: 'copy', path, mode: statSync(source).mode & 0o777, source }];
  });
}
