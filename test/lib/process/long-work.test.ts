// Goal: however many long jobs there are, a turn has one slice of them, owners take turns, and each
// payer is charged its own time. Method: jobs whose steps move a clock. A failure means that small
// requests wait for the sum of all slices.

import { expect, it } from 'vitest';
import { LongWork } from '../../../lib/process/long-work.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

const SLICE_MS = 4;

function createWork() {
  const scheduler = new SteppedTime();
  const steps = [];
  const work = new LongWork({ scheduler, clock: { monotonicMs: () => steps.length } }, SLICE_MS);
  /** Each step takes a millisecond. */
  const jobOf = (owner, stepCount) => {
    let left = stepCount;
    const job = {
      owner,
      paidMs: 0,
      endCount: 0,
      payer: { addWork: (tookMs) => (job.paidMs += tookMs) },
      step: () => steps.push(owner) > 0 && --left > 0,
      afterSlice: (hasMore) => (job.endCount += Number(!hasMore)),
    };
    return job;
  };
  return { scheduler, steps, work, jobOf };
}

it('gives thirty jobs one slice in a turn, and charges each its own steps', () => {
  const { scheduler, steps, work, jobOf } = createWork();
  const jobs = Array.from({ length: 30 }, () => jobOf('a', 12));
  for (const job of jobs) work.run(job);
  expect(steps).toHaveLength(SLICE_MS);
  scheduler.turn();
  expect(steps).toHaveLength(2 * SLICE_MS);
  scheduler.settle();
  expect(jobs).toMatchObject(jobs.map(() => ({ paidMs: 12, endCount: 1 })));
});

it('fills a slice with short jobs, and serves owners in rotation', () => {
  const { scheduler, steps, work, jobOf } = createWork();
  for (const owner of [...Array(20).fill('noisy'), 'quiet']) work.runLater(jobOf(owner, 1));
  expect(steps).toEqual([]);
  scheduler.turn();
  expect(steps).toEqual(['noisy', 'quiet', 'noisy', 'noisy']);
});

it("keeps a job in its owner's turn after each slice", () => {
  const { scheduler, steps, work, jobOf } = createWork();
  for (const owner of ['noisy', 'noisy', 'noisy', 'quiet']) work.runLater(jobOf(owner, 1000));
  for (let turn = 0; turn < 24; turn++) scheduler.turn();
  expect(steps.filter((owner) => owner === 'quiet')).toHaveLength(steps.length / 2);
});

it('pauses when a job asks for it, without keeping the process busy', () => {
  const { scheduler, steps, work, jobOf } = createWork();
  const pausesMs = [0, 10];
  work.runLater({ ...jobOf('a', 1), pauseMs: () => pausesMs.shift() });
  scheduler.advance(9);
  expect(steps).toEqual([]);
  scheduler.advance(1);
  expect(steps).toEqual(['a']);
});
