// A real file system on a loop image, whose power can be cut. Needs root, cc, e2fsprogs and
// xfsprogs. Use it in a private mount namespace, so that no mount outlives the process.

import fs from 'node:fs';
import { basename } from 'node:path';
import { compiled } from './faulty-disk.ts';
import { mustRun } from './run.ts';
import { retried } from './until.ts';

/** With `ext4-writeback`, the journal does not wait for the data of a file. */
export type FileSystemName = 'ext4' | 'ext4-writeback' | 'xfs';

/**
 * What reaches the disk beside what was synced. All but `nothing` commit the journal, and add no
 * data, random files, random pages, or the last page of each file.
 */
export const WRITEBACKS = ['nothing', 'journal', 'files', 'pages', 'last-pages'] as const;
export type Writeback = (typeof WRITEBACKS)[number];

const IMAGE_BYTES = 2 * 2 ** 30;
const MAKE_EXT4 = ['mkfs.ext4', '-q', '-E', 'lazy_itable_init=1,lazy_journal_init=1'];
const KINDS: Readonly<Record<FileSystemName, { make: readonly string[]; options: string }>> = {
  ext4: { make: MAKE_EXT4, options: 'loop,noinit_itable' },
  'ext4-writeback': { make: MAKE_EXT4, options: 'loop,noinit_itable,data=writeback' },
  xfs: { make: ['mkfs.xfs', '-q'], options: 'loop' },
};

export class LoopDisk {
  readonly path: string;
  readonly #image: string;
  readonly #fileSystem: FileSystemName;
  #device: string | undefined;

  private constructor(path: string, fileSystem: FileSystemName) {
    this.path = path;
    this.#image = `${path}.img`;
    this.#fileSystem = fileSystem;
  }

  /** Creates the directory `path` and an image beside it. Neither may exist. */
  static async create(path: string, fileSystem: FileSystemName): Promise<LoopDisk> {
    fs.mkdirSync(path);
    const disk = new LoopDisk(fs.realpathSync(path), fileSystem);
    fs.writeFileSync(disk.#image, '', { flag: 'wx' });
    fs.truncateSync(disk.#image, IMAGE_BYTES);
    const [program = '', ...args] = KINDS[fileSystem].make;
    await mustRun(program, [...args, disk.#image]);
    await disk.#mount();
    return disk;
  }

  /** Makes everything durable, as half a minute of waiting would. */
  async settle(): Promise<void> {
    await mustRun('sync', ['--file-system', this.path]);
  }

  /** Every later access fails, until `powerOn`. Refuses a file system that is not of its image. */
  async powerOff(writeback: Writeback, seed: number): Promise<void> {
    const device = this.#device ?? '';
    const backing = fs.readFileSync(`/sys/block/${basename(device)}/loop/backing_file`, 'utf8');
    if (backing.trim() !== this.#image) throw new Error(`${device} is not of ${this.#image}`);
    await mustRun(compiled('power-cut'), [this.path, device, writeback, String(seed)]);
  }

  /** No process may have files open on it. */
  async powerOn(): Promise<void> {
    await this.unmount();
    await this.#mount();
  }

  /** The loop device detaches itself. */
  async unmount(): Promise<void> {
    if (this.#device === undefined) return;
    await retried(`unmounting ${this.path}`, () => mustRun('umount', [this.path]));
    this.#device = undefined;
  }

  async #mount(): Promise<void> {
    await mustRun('mount', ['-o', KINDS[this.#fileSystem].options, this.#image, this.path]);
    const source = await mustRun('findmnt', ['-n', '-o', 'SOURCE', '--mountpoint', this.path]);
    this.#device = source.trim();
  }
}
