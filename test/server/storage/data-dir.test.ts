// Goal: a member never starts on a directory it cannot use, and says why in one clear error.
// Method: directories on the real disk in every state. A failure means a late, unclear error, or
// data of another program overwritten.
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type LogFields, type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import {
  type DataPaths,
  dataPaths,
  inspectDataDir,
  makeDataDir,
} from '../../../server/storage/data-dir.ts';

let root: string;
let warnings: string[];
let logger: Logger;

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'data-dir-'));
  warnings = [];
  logger = {
    ...SILENT_LOGGER,
    warn: (message: string, fields?: LogFields) => {
      warnings.push(`${message} ${JSON.stringify(fields)}`);
    },
  };
});

afterEach(() => {
  fs.rmSync(root, { force: true, recursive: true });
});

function touch(path: string): void {
  fs.mkdirSync(join(path, '..'), { recursive: true, mode: 0o700 });
  fs.writeFileSync(path, '');
}

/** Looks at a data directory, then makes what is missing of it. */
function open(dataDir: string, walDir?: string): DataPaths {
  const paths = dataPaths(dataDir, walDir);
  inspectDataDir(paths, logger);
  makeDataDir(paths);
  return paths;
}

describe('a data directory', () => {
  it('is made so that only its owner can read it', () => {
    const dataDir = join(root, 'a/b/default.etcd');
    inspectDataDir(dataPaths(dataDir), logger);
    expect(fs.readdirSync(root)).toEqual([]);
    const paths = open(dataDir);
    expect(paths.wal).toBe(`${dataDir}/member/wal`);
    for (const path of [dataDir, paths.member, paths.snap]) {
      expect(fs.statSync(path).mode & 0o777).toBe(0o700);
      expect(fs.readdirSync(path)).not.toContain('.touch');
    }
    expect(fs.existsSync(paths.wal)).toBe(false);
    expect(warnings).toEqual([]);
  });

  it('is refused when it, or a part of it, is no directory', () => {
    touch(join(root, 'file'));
    expect(() => open(join(root, 'file'))).toThrow(
      `cannot access data directory: ${root}/file: not a directory`,
    );
    expect(() => open(join(root, 'file/below'))).toThrow('not a directory');
    for (const part of ['member', 'member/snap', 'member/rocks', 'member/wal']) {
      const dataDir = join(root, part.replace('/', '-'));
      touch(join(dataDir, part));
      expect(() => open(dataDir)).toThrow(`${dataDir}/${part}: not a directory`);
    }
    expect(() => open(join(root, 'd'), join(root, 'file'))).toThrow(
      `cannot access write-ahead log directory: ${root}/file: not a directory`,
    );
  });

  it('is refused where no file can be made', () => {
    // The process's own directory in /proc: nobody, not even root, can make files there.
    expect(() => open('/proc/self/task')).toThrow(/^cannot access data directory: /);
  });

  it('is not created when its log cannot be', () => {
    expect(() => open(join(root, 'd'), '/proc/sys/a/wal')).toThrow(
      /^cannot access write-ahead log directory: /,
    );
    expect(fs.existsSync(join(root, 'd'))).toBe(false);
  });

  it('of a proxy is refused', () => {
    fs.mkdirSync(join(root, 'proxy'));
    expect(() => open(root)).toThrow('data directory of a v2 proxy');
  });

  it('keeps strangers, and the member warns of each', () => {
    const dataDir = join(root, 'd');
    const walDir = join(dataDir, 'wal');
    const paths = open(dataDir, walDir);
    touch(`${walDir}/0000000000000000-0000000000000000.wal`);
    touch(`${paths.rocks}/CURRENT`);
    const strangers = [
      'notes.txt',
      'member/old',
      'member/snap/tmp1/x',
      'member/rocks/x',
      'wal/x/y',
    ];
    for (const name of strangers) touch(join(dataDir, name));
    fs.mkdirSync(join(dataDir, 'lost+found'));
    fs.mkdirSync(join(walDir, 'lost+found'));
    fs.chmodSync(walDir, 0o700);
    open(dataDir, walDir);
    const names = warnings.map((text) => {
      expect(text).toContain(`"data-dir":"${dataDir}"`);
      return /^found invalid file under data directory .*"filename":"([^"]*)"/.exec(text)?.[1];
    });
    expect(names).toEqual([
      'notes.txt',
      'member/old',
      'member/snap/tmp1',
      'member/rocks/x',
      'wal/x',
    ]);
    for (const name of strangers) expect(fs.existsSync(join(dataDir, name))).toBe(true);
  });

  it('that others may read is warned of', () => {
    const dataDir = join(root, 'd');
    fs.mkdirSync(dataDir);
    fs.chmodSync(dataDir, 0o755);
    open(dataDir);
    expect(warnings.length).toBe(1);
    expect(warnings[0]).toContain('the permission is \\"drwxr-xr-x\\"');
    expect(warnings[0]).toContain('The recommended permission is \\"drwx------\\"');
  });
});
