// Tests of earlier releases that must fail against today's package. One that passes is an error,
// unless it is marked as a race.
import type { Release } from '../support/releases.ts';

export interface Exception {
  /** The test's full name. */
  readonly test: string;
  /** Words of the line in CHANGELOG.md that tells users of the difference. */
  readonly changelog: string;
  /** The test races with a timer of its own, so it may also pass. */
  readonly isRace?: true;
}

export const EXCEPTIONS: Readonly<Record<Release, readonly Exception[]>> = {
  '0.1.0': [
    // These pass when the member takes more than 20 ms to create the watch.
    {
      test: 'whenCreated ends at its deadline',
      changelog: 'delays only a new stream',
      isRace: true,
    },
    { test: 'whenCreated ends at its signal', changelog: 'delays only a new stream', isRace: true },
    {
      test: 'an informer shows transactions whole, drops invalid values, and syncs past writes elsewhere',
      changelog: 'An `Informer` keeps the last valid value',
    },
  ],
  '0.2.0': [
    {
      test: 'refuses with "did you mean startRevision"',
      changelog: 'options shared between calls',
    },
    { test: 'refuses with "modRevision must be"', changelog: "`compareMod(key, '=', undefined)`" },
  ],
  '0.3.0': [],
  '0.3.0-ac8daf93': [],
  '0.4.0': [],
  '0.5.0': [],
  '0.6.0': [],
};

/** Not run: they reach into private classes, which the package does not expose. */
export const NEEDS_SOURCES = [
  'ends alone when its store fails',
  // These give a private connection the checkout's gRPC metadata, but the package has its own gRPC.
  'closes the streams of calls that end in the turn that began them',
  'opens no stream for a call canceled after',
].join('|');
