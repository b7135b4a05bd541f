// Serves V8 profiles under Go's /debug/pprof paths. They are in V8's formats, for browser developer
// tools, unless the query has format=pprof. Profiles that V8 lacks return 501 with a reason.
import { Session } from 'node:inspector/promises';
import { sleep } from '../../lib/process/real-timers.ts';
import {
  errorResponse,
  METHOD_NOT_ALLOWED,
  NOT_FOUND,
  type Respond,
  textResponse,
} from './responses.ts';
import type { HttpRequest, HttpResponse } from './types.ts';

/**
 * Longest CPU or allocation profile: profiling slows the process, so a forgotten request must end.
 */
const PROFILE_SECONDS_MAX = 300;

/** Default profile duration, the same as for Go's CPU profile. */
const PROFILE_SECONDS_DEFAULT = 30;

/**
 * Average bytes between two samples of an allocation profile. The inspector's default, cheap enough
 * to leave on.
 */
const HEAP_SAMPLE_BYTES = 32_768;

const INDEX = `/debug/pprof/

profile?seconds=30   CPU profile (V8 .cpuprofile)
heap?seconds=30      allocations over that time (V8 .heapprofile)

Add format=pprof to the query for go tool pprof.

goroutine, threadcreate, block, mutex, allocs, symbol, cmdline and trace are Go's and not served.
`;

const ONLY_GO: ReadonlySet<string> = new Set([
  'goroutine',
  'threadcreate',
  'block',
  'mutex',
  'allocs',
  'symbol',
  'cmdline',
  'trace',
]);

/** Takes one profile at a time. */
export class Profiles {
  #busy = false;

  handle(request: HttpRequest, respond: Respond): void {
    const name = request.path.slice('/debug/pprof'.length).replace(/^\//, '');
    if (request.method !== 'GET') respond(METHOD_NOT_ALLOWED);
    else if (name === '') respond(textResponse(INDEX));
    else if (ONLY_GO.has(name)) respond(errorResponse(501, `${name}: Node.js has no such profile`));
    else if (name === 'profile') this.#take(request, respond, takeCpuProfile);
    else if (name === 'heap') this.#take(request, respond, takeHeapProfile);
    else respond(NOT_FOUND);
  }

  #take(
    request: HttpRequest,
    respond: Respond,
    take: (durationMs: number, isPprof: boolean) => Promise<string | Uint8Array>,
  ): void {
    const seconds = Number(request.query.get('seconds') ?? PROFILE_SECONDS_DEFAULT);
    if (!(seconds > 0 && seconds <= PROFILE_SECONDS_MAX)) {
      respond(errorResponse(400, `seconds must be between 0 and ${PROFILE_SECONDS_MAX}`));
      return;
    }
    if (this.#busy) {
      respond(errorResponse(503, 'another profile is being taken'));
      return;
    }
    this.#busy = true;
    take(seconds * 1000, request.query.get('format') === 'pprof').then(
      (body) => this.#finish(respond, profileResponse(body)),
      (error: unknown) => this.#finish(respond, errorResponse(500, String(error))),
    );
  }

  #finish(respond: Respond, response: HttpResponse): void {
    this.#busy = false;
    respond(response);
  }
}

function profileResponse(body: string | Uint8Array): HttpResponse {
  const type = typeof body === 'string' ? 'application/json' : 'application/octet-stream';
  return { status: 200, headers: { 'content-type': type }, body };
}

async function takeCpuProfile(durationMs: number, isPprof: boolean): Promise<string | Uint8Array> {
  using session = openSession();
  await session.post('Profiler.enable');
  await session.post('Profiler.start');
  await sleep(durationMs);
  const { profile } = await session.post('Profiler.stop');
  if (isPprof) return await (await import('./pprof.ts')).cpuPprof(profile, durationMs);
  return JSON.stringify(profile);
}

async function takeHeapProfile(durationMs: number, isPprof: boolean): Promise<string | Uint8Array> {
  using session = openSession();
  await session.post('HeapProfiler.startSampling', { samplingInterval: HEAP_SAMPLE_BYTES });
  await sleep(durationMs);
  const { profile } = await session.post('HeapProfiler.stopSampling');
  if (isPprof) return await (await import('./pprof.ts')).heapPprof(profile, durationMs);
  return JSON.stringify(profile);
}

function openSession(): Session & Disposable {
  const session = new Session();
  session.connect();
  return Object.assign(session, { [Symbol.dispose]: () => session.disconnect() });
}
