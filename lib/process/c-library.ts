// Calls the C library for functions that Node lacks, through koffi, which is loaded on first use.
// Linux only.

import { createRequire } from 'node:module';
import { constants } from 'node:os';

/** From Linux' headers. */
export const SOCK_CLOEXEC = 0o2000000;

/** From glibc's malloc.h. */
export const M_TRIM_THRESHOLD = -1;
export const M_MMAP_THRESHOLD = -3;

/** Each function returns a negative value on failure, and sets `errno`. */
export interface CLibrary {
  socket(domain: number, type: number, protocol: number): number;
  sendto(
    fd: number,
    bytes: Uint8Array,
    length: number,
    flags: number,
    address: Uint8Array,
    addressLength: number,
  ): number;
  setsockopt(fd: number, level: number, name: number, value: Uint8Array, length: number): number;
  getsockname(fd: number, address: Uint8Array, addressLength: Uint32Array): number;
  getpeername(fd: number, address: Uint8Array, addressLength: Uint32Array): number;
  shutdown(fd: number, how: number): number;
  fcntl(fd: number, command: number, value: number): number;
  /** The list ends with null. */
  execv(path: string, args: readonly (string | null)[]): number;
  /** `_exit`: runs no handlers and joins no threads. */
  exit(code: number): void;
  /** Throws without glibc. */
  mallopt(parameter: number, value: number): number;
  /** `malloc_trim`: returns freed memory to the system. Throws without glibc. */
  trim(): number;
  /** The same on the thread pool. */
  trimLater(done: () => void): void;
  /** `getdents64` on the thread pool. Throws without glibc. */
  directoryReader(): (
    fd: number,
    records: Uint8Array,
    length: number,
    done: (error: unknown, size: number) => void,
  ) => void;
  errno(): number;
}

let library: CLibrary | undefined;

/** Throws if the C library is unavailable. */
export function cLibrary(): CLibrary {
  library ??= loadLibrary();
  return library;
}

/** The error of the last call, with its errno code. `place` is the call's path or address. */
export function systemFailure(syscall: string, place: string): Error {
  const number = cLibrary().errno();
  const code = Object.entries(constants.errno).find(([, value]) => value === number)?.[0];
  const details = { code: code ?? `errno ${number}`, syscall, path: place };
  return Object.assign(new Error(`${syscall} ${place}: ${details.code}`), details);
}

/** Throws where the package is not installed. */
export function loadKoffi(): typeof import('koffi') {
  return createRequire(import.meta.url)('koffi');
}

function loadLibrary(): CLibrary {
  if (process.platform !== 'linux') throw new Error('the C library is called on Linux only');
  const koffi = loadKoffi();
  const own = koffi.load(null);
  let trim: ReturnType<typeof own.func> | undefined;
  let getdents: ReturnType<typeof own.func> | undefined;
  const findTrim = (): ReturnType<typeof own.func> => {
    trim ??= own.func('int malloc_trim(size_t)');
    return trim;
  };
  return {
    socket: own.func('int socket(int, int, int)'),
    sendto: own.func('long sendto(int, const uint8_t *, size_t, int, const uint8_t *, uint32_t)'),
    setsockopt: own.func('int setsockopt(int, int, int, const uint8_t *, uint32_t)'),
    getsockname: own.func('int getsockname(int, uint8_t *, uint32_t *)'),
    getpeername: own.func('int getpeername(int, uint8_t *, uint32_t *)'),
    shutdown: own.func('int shutdown(int, int)'),
    fcntl: own.func('int fcntl(int, int, int)'),
    execv: own.func('int execv(const char *, const char **)'),
    exit: own.func('void _exit(int)'),
    mallopt: (parameter, value) => own.func('int mallopt(int, int)')(parameter, value),
    trim: () => findTrim()(0),
    trimLater: (done) => findTrim().async(0, done),
    directoryReader: () => {
      getdents ??= own.func('long getdents64(int, uint8_t *, size_t)');
      return getdents.async;
    },
    errno: () => koffi.errno(),
  };
}
