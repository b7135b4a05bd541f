// The files that our builds of the RocksDB addon add to the package's sources, or replace there.
// They make it a release build, hide its symbols, and add three calls to the binding. Pure.
import { ADDON_PACKAGE } from './addon-plan.ts';

/** Texts by their path in the package. */
export type Sources = Readonly<Record<string, string>>;

/**
 * The number of RocksDB's source files that are compiled as one unit, as in its own unity build.
 * Separate files spend most of their time on the same headers.
 */
const FILES_PER_UNIT = 36;

/** Parts of RocksDB that the binding cannot reach. */
const UNUSED =
  /\/db\/c\.cc|\/test_util\/\w*test_?util|\/utilities\/(?:backup|blob_db|cache_dump|fault_injection|persistent_cache|simulator_cache|transactions\/(?!snapshot_checker))/;

/** The library's own list of sources, which ends with this file. */
const SOURCE_LIST = /"sources": \[[^\]]*"build_version\.cc",\s*\]/;

/** The settings of RocksDB's release build. NDEBUG removes assertions and test hooks. */
const RELEASE = {
  defines: ['NDEBUG'],
  cflags_cc: ['-O2', '-w', '-fvisibility=hidden', '-ffunction-sections', '-fdata-sections'],
} as const;

/**
 * Only the entry points are visible to the dynamic linker, which would otherwise prefer the
 * functions of the same name in Node.js, such as those of its zstd.
 */
const EXPORTS = '{ global: napi_register_module_v*; node_api_module_get_*; local: *; };\n';

const LINKER_FLAGS = [
  '-Wl,--version-script=<(module_root_dir)/exports.map',
  '-Wl,--gc-sections',
  '-Wl,--wrap=stderr',
  // A missing symbol fails the start, and not a later call.
  '-Wl,-z,now',
] as const;

const INIT = 'NAPI_INIT() {\n';

/** server/storage/rocks/nxtedition-rocksdb.d.ts describes these calls. */
const ADDED_CALLS = `
// A distribution's static zstd is compiled for programs, and needs stderr in its own file.
extern "C" {
extern FILE* __real_stderr;
FILE* __wrap_stderr = __real_stderr;
}

// Runs work on the thread pool, with the database in argv[0] and the column in argv[1].
template <typename Work>
static napi_value OnColumn(napi_env env, napi_value* argv, napi_value callback, Work work) {
  Database* database;
  NAPI_STATUS_THROWS(napi_get_value_external(env, argv[0], reinterpret_cast<void**>(&database)));
  rocksdb::ColumnFamilyHandle* column;
  NAPI_STATUS_THROWS(GetValue(env, argv[1], column));
  rocksdb::DB* db = database->db.get();
  if (!db) ROCKS_STATUS_THROWS_NAPI(rocksdb::Status::InvalidArgument("the database is closed"));
  struct State {};
  NAPI_STATUS_THROWS(runAsync<State>(
      "leveldown.column", env, callback, [=](auto&) { return work(db, column); },
      [](auto&, auto, auto&) { return napi_ok; }));
  return 0;
}

NAPI_METHOD(column_compact) {
  NAPI_ARGV(5);
  bool whole;
  NAPI_STATUS_THROWS(GetValue(env, argv[2], whole));
  void* canceled;
  NAPI_STATUS_THROWS(napi_get_buffer_info(env, argv[3], &canceled, nullptr));
  static_assert(sizeof(std::atomic<bool>) == 1);
  using Bottommost = rocksdb::BottommostLevelCompaction;
  rocksdb::CompactRangeOptions options;
  options.bottommost_level_compaction = whole ? Bottommost::kForce : Bottommost::kSkip;
  options.canceled = static_cast<std::atomic<bool>*>(canceled);
  return OnColumn(env, argv, argv[4], [=](auto db, auto column) {
    return db->CompactRange(options, column, nullptr, nullptr);
  });
}

NAPI_METHOD(column_flush) {
  NAPI_ARGV(3);
  rocksdb::FlushOptions options;
  options.wait = false;
  options.allow_write_stall = true;
  return OnColumn(env, argv, argv[2], [=](auto db, auto column) {
    return db->Flush(options, column);
  });
}

NAPI_METHOD(column_set_options) {
  NAPI_ARGV(4);
  std::string text;
  NAPI_STATUS_THROWS(GetValue(env, argv[2], text));
  std::unordered_map<std::string, std::string> options;
  ROCKS_STATUS_THROWS_NAPI(rocksdb::StringToMap(text, &options));
  return OnColumn(env, argv, argv[3], [=](auto db, auto column) {
    return db->SetOptions(column, options);
  });
}

${INIT}  NAPI_EXPORT_FUNCTION(column_compact);
  NAPI_EXPORT_FUNCTION(column_flush);
  NAPI_EXPORT_FUNCTION(column_set_options);
`;

/** The files that build RocksDB itself, from the text of its build file. */
export function librarySources(buildFile: string): Sources {
  const list = SOURCE_LIST.exec(buildFile)?.[0];
  if (list === undefined) throw unknownSources('the list of sources');
  const files = (list.match(/(?<=^\s*)"[^"]+\.cc"/gm) ?? []).filter((file) => !UNUSED.test(file));
  const units = Array.from({ length: Math.ceil(files.length / FILES_PER_UNIT) }, (_, index) => ({
    name: `unit-${index}.cc`,
    text: files
      .slice(index * FILES_PER_UNIT, (index + 1) * FILES_PER_UNIT)
      .map((file) => `#include ${file}\n`)
      .join(''),
  }));
  const names = JSON.stringify(units.map(({ name }) => name));
  return {
    'deps/rocksdb/rocksdb.gyp': withDefaults(
      buildFile.replace(list, `"sources": ${names}`),
      RELEASE,
    ),
    ...Object.fromEntries(units.map(({ name, text }) => [`deps/rocksdb/${name}`, text])),
  };
}

/** The files that build the binding, from the texts of its build file and its C++ source. */
export function bindingSources(buildFile: string, source: string): Sources {
  if (!source.includes(INIT)) throw unknownSources('NAPI_INIT');
  return {
    'binding.gyp': withDefaults(buildFile, { ...RELEASE, ldflags: LINKER_FLAGS }),
    'binding.cc': source.replace(INIT, () => ADDED_CALLS),
    'exports.map': EXPORTS,
  };
}

function withDefaults(buildFile: string, settings: object): string {
  return buildFile.replace('{', `{\n  "target_defaults": ${JSON.stringify(settings)},`);
}

function unknownSources(part: string): Error {
  return new Error(`addon-sources.ts cannot find ${part} in this version of ${ADDON_PACKAGE}`);
}
