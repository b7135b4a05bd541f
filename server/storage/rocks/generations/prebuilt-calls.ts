// Calls RocksDB's CompactRange, Flush and SetOptions in the prebuilt addon, whose binding lacks
// them. That depends on the layout of C++ objects, so it is done only for the builds listed here,
// which native-compaction.slow.test.ts checks against the package's headers.

import { closeSync, openSync, readSync } from 'node:fs';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import native from '@nxtedition/rocksdb/binding.js';
import { assert } from '../../../../lib/base/assert.ts';
import { loadKoffi } from '../../../../lib/process/c-library.ts';

/** A linker puts the build ID of a library right after its headers. */
const ELF_NOTES_BYTES = 4096;

/** The maintenance calls on one column. Each runs on libuv's thread pool. */
export interface ColumnCalls {
  /** `isWhole` also rewrites the last level. A 1 in the byte `canceled` ends the compaction. */
  compact(isWhole: boolean, canceled: Buffer): Promise<void>;
  /** Requests a flush, without waiting for it. */
  flush(): Promise<void>;
  /** Changes options, given as "name=value;name=value". */
  setOptions(text: string): Promise<void>;
}

/** ELF build IDs: the prebuilt addon of 12.2.12 for Linux on x64. */
const CHECKED_BUILDS: readonly string[] = ['1037c92b1a697754da740a6bccd2fbdce08693d9'];

/** Offsets in the binding's Database and RocksDB's options and Status. */
export const LAYOUT = {
  database: { db: 32, columns: 40 },
  options: { size: 56, targetLevel: 4, bottommost: 12, canceled: 32, blobPolicy: 40, blobAge: 48 },
  flush: { size: 2, allowsStall: 1 },
  status: { size: 16, state: 8 },
  enums: { skipBottommost: 0, forceBottommost: 2, defaultBlobPolicy: 2 },
} as const;

/** Offsets in libstdc++'s std::map and its nodes, and the size of its std::unordered_map. */
const MAP = { first: 24, last: 32, nodeValue: 40 } as const;
const UNORDERED_MAP_BYTES = 56;

const SYMBOLS = {
  compactRange:
    '_ZN7rocksdb6DBImpl12CompactRangeERKNS_19CompactRangeOptionsEPNS_18ColumnFamilyHandleEPKNS_5SliceES8_',
  flush: '_ZN7rocksdb6DBImpl5FlushERKNS_12FlushOptionsEPNS_18ColumnFamilyHandleE',
  setOptions:
    '_ZN7rocksdb6DBImpl10SetOptionsEPNS_18ColumnFamilyHandleERKSt13unordered_mapINSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEES9_St4hashIS9_ESt8equal_toIS9_ESaISt4pairIKS9_S9_EEE',
  stringToMap:
    '_ZN7rocksdb11StringToMapERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEEPSt13unordered_mapIS5_S5_St4hashIS5_ESt8equal_toIS5_ESaISt4pairIS6_S5_EEE',
  columnId: '_ZNK7rocksdb22ColumnFamilyHandleImpl5GetIDEv',
} as const;

/** Runs on libuv's thread pool. Rejects with the text of a Status that is not OK. */
type StatusCall = (...args: readonly (bigint | Buffer)[]) => Promise<void>;

interface Addon
  extends Record<'compactRange' | 'flush' | 'setOptions' | 'stringToMap', StatusCall> {
  columnId(column: bigint): number;
  pointerAt(address: bigint, offset: number): bigint;
  addressOf(bytes: Buffer): bigint;
}

let checkedPath: string | null | undefined;
let loaded: Addon | null | undefined;
/** The arguments of running calls, which the garbage collector must leave alone. */
const IN_USE: Set<unknown> = new Set();
/** Parsed options by their text. They are never freed. */
const PARSED: Map<string, Promise<Buffer>> = new Map();

/** Whether the loaded addon is one of the checked builds. This does not load koffi. */
export function isCheckedPrebuilt(): boolean {
  if (checkedPath === undefined) checkedPath = findCheckedAddon();
  return checkedPath !== null;
}

/** False for another build of the addon, and without koffi. */
export function canCallPrebuilt(): boolean {
  if (loaded === undefined) loaded = isCheckedPrebuilt() ? loadAddon(String(checkedPath)) : null;
  return loaded !== null;
}

/** The calls on a column of the open database behind `handle`. */
export function prebuiltCalls(handle: bigint, name: 'default' | 'meta'): ColumnCalls {
  assert(canCallPrebuilt() && loaded !== undefined && loaded !== null, 'the addon was checked');
  const addon = loaded;
  const db = addon.pointerAt(handle, LAYOUT.database.db);
  assert(db !== 0n, 'the database is open');
  const end = LAYOUT.database.columns + (name === 'default' ? MAP.first : MAP.last);
  const column = addon.pointerAt(addon.pointerAt(handle, end), MAP.nodeValue);
  assert((addon.columnId(column) === 0) === (name === 'default'), 'the column was found');
  return {
    compact: (isWhole, canceled) => {
      const { options: at, enums } = LAYOUT;
      const options = Buffer.allocUnsafeSlow(at.size).fill(0);
      options.writeInt32LE(-1, at.targetLevel);
      options.writeInt32LE(isWhole ? enums.forceBottommost : enums.skipBottommost, at.bottommost);
      options.writeBigUInt64LE(addon.addressOf(canceled), at.canceled);
      options.writeInt32LE(enums.defaultBlobPolicy, at.blobPolicy);
      options.writeDoubleLE(-1, at.blobAge);
      return addon.compactRange(db, options, column, 0n, 0n);
    },
    flush: () => {
      const { size, allowsStall } = LAYOUT.flush;
      return addon.flush(db, Buffer.allocUnsafeSlow(size).fill(0).fill(1, allowsStall), column);
    },
    setOptions: async (text) => {
      const parsed = PARSED.getOrInsertComputed(text, () => parseOptions(addon, text));
      await addon.setOptions(db, column, await parsed);
    },
  };
}

async function parseOptions(addon: Addon, text: string): Promise<Buffer> {
  // A std::string whose characters follow it: pointer, length, capacity.
  const string = Buffer.allocUnsafeSlow(33 + text.length).fill(0);
  string.writeBigUInt64LE(addon.addressOf(string) + 32n, 0);
  string.writeUInt32LE(string.write(text, 32, 'latin1'), 8);
  string.writeUInt32LE(text.length, 16);
  // An empty std::unordered_map: its one bucket is its last field, and its load factor is 1.
  const map = Buffer.allocUnsafeSlow(UNORDERED_MAP_BYTES).fill(0);
  map.writeBigUInt64LE(addon.addressOf(map) + BigInt(UNORDERED_MAP_BYTES - 8), 0);
  map.writeUInt32LE(1, 8);
  map.writeFloatLE(1, 32);
  await addon.stringToMap(string, map);
  return map;
}

function findCheckedAddon(): string | null {
  const path = Object.values(createRequire(import.meta.url).cache).find(
    (module) => module?.exports === native && module.filename.endsWith('.node'),
  )?.filename;
  if (path === undefined) return null;
  const notes = Buffer.alloc(ELF_NOTES_BYTES);
  try {
    const file = openSync(path, 'r');
    readSync(file, notes);
    closeSync(file);
  } catch {
    // The package was replaced under the running program.
  }
  return CHECKED_BUILDS.some((id) => notes.includes(id, 0, 'hex')) ? path : null;
}

function loadAddon(path: string): Addon | null {
  try {
    const koffi = loadKoffi();
    const library = koffi.load(path);
    // C++ returns a Status through a pointer that comes before the other arguments.
    const statusCall = (symbol: string, types: readonly string[]): StatusCall => {
      const call = promisify(library.func(symbol, 'void', ['void *', ...types]).async);
      return async (...args) => {
        const status = Buffer.allocUnsafeSlow(LAYOUT.status.size).fill(0);
        IN_USE.add(args);
        await call(status, ...args).finally(() => IN_USE.delete(args));
        if (status[0] === 0) return;
        const state = status.readBigUInt64LE(LAYOUT.status.state);
        const detail: unknown = state === 0n ? '' : koffi.decode(state, 'char', -1);
        throw new Error(`${STATUS_NAMES[status[0] ?? 0] ?? `Status ${status[0]}`}: ${detail}`);
      };
    };
    const [address, bytes] = ['uint64', 'void *'];
    return {
      compactRange: statusCall(SYMBOLS.compactRange, [address, bytes, address, address, address]),
      flush: statusCall(SYMBOLS.flush, [address, bytes, address]),
      setOptions: statusCall(SYMBOLS.setOptions, [address, address, bytes]),
      stringToMap: statusCall(SYMBOLS.stringToMap, [bytes, bytes]),
      columnId: library.func(SYMBOLS.columnId, 'uint32', [address]),
      pointerAt: (base, offset) => BigInt(koffi.decode(base + BigInt(offset), address)),
      addressOf: (buffer) => koffi.address(buffer),
    };
  } catch {
    return null;
  }
}

/** As Status::ToString has them, for the codes that errors.ts tells apart. */
const STATUS_NAMES: Readonly<Record<number, string>> = { 2: 'Corruption', 5: 'IO error' };
