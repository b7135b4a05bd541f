// Goal: the offsets that prebuilt-calls.ts uses are those of the installed binding. Method: the
// C++ compiler prints them from the package's own headers and source. A failure means that the
// addon would be called with a wrong layout: take its build off the list, or correct the layout.

import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { canCompact } from '../../../../server/storage/rocks/generations/native-compaction.ts';
import { LAYOUT } from '../../../../server/storage/rocks/generations/prebuilt-calls.ts';
import { ROOT } from '../../../support/paths.ts';
import { temporaryDirectory } from './temporary-store.ts';

const PACKAGE = `${ROOT}/node_modules/@nxtedition/rocksdb`;
const IS_PREBUILT = process.platform === 'linux' && process.arch === 'x64';

const PRINTED = {
  database: { db: 'offsetof(Database, db)', columns: 'offsetof(Database, columns)' },
  options: {
    size: 'sizeof(CompactRangeOptions)',
    targetLevel: 'offsetof(CompactRangeOptions, target_level)',
    bottommost: 'offsetof(CompactRangeOptions, bottommost_level_compaction)',
    canceled: 'offsetof(CompactRangeOptions, canceled)',
    blobPolicy: 'offsetof(CompactRangeOptions, blob_garbage_collection_policy)',
    blobAge: 'offsetof(CompactRangeOptions, blob_garbage_collection_age_cutoff)',
  },
  flush: { size: 'sizeof(FlushOptions)', allowsStall: 'offsetof(FlushOptions, allow_write_stall)' },
  status: { size: 'sizeof(Status)', state: 'offsetof(Status, state_)' },
  enums: {
    skipBottommost: 'BottommostLevelCompaction::kSkip',
    forceBottommost: 'BottommostLevelCompaction::kForce',
    defaultBlobPolicy: 'BlobGarbageCollectionPolicy::kUseDefault',
  },
};

it.runIf(IS_PREBUILT)('has checked the prebuilt addon', () => expect(canCompact()).toBe(true));

it.runIf(IS_PREBUILT && spawnSync('c++', ['--version']).status === 0)(
  'has its layout',
  async () => {
    const binding = readFileSync(`${PACKAGE}/binding.cc`, 'utf8');
    // With a snapshot open, a compaction would copy deleted values to its output.
    expect(binding).not.toMatch(/snapshot/i);
    const source = [
      ...['cstdio', 'map', 'mutex', 'set', 'rocksdb/db.h'].map((name) => `#include <${name}>`),
      /^struct ColumnFamily \{.*?^struct Database final \{.*?^\};/ms.exec(binding)[0],
      'using namespace rocksdb;',
      'static_assert(offsetof(ColumnFamily, handle) == 0);',
      'int main() {',
      ...Object.values(PRINTED)
        .flatMap(Object.values)
        .map((value) => `printf("%d ", (int) ${value});`),
      '}',
    ].join('\n');
    const program = `${await temporaryDirectory()}/layout`;
    const flags = ['-std=c++20', '-w', '-fno-access-control', '-include', 'cassert'];
    const headers = `-I${PACKAGE}/deps/rocksdb/rocksdb/include`;
    execFileSync('c++', [...flags, headers, '-o', program, '-xc++', '-'], { input: source });
    const printed = execFileSync(program, { encoding: 'utf8' }).trim().split(' ').map(Number);
    expect(printed).toEqual(Object.values(LAYOUT).flatMap(Object.values));
  },
);
