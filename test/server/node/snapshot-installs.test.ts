// Snapshots that overlap are installed one at a time, and entries are applied only after the last.
// A failure means two installations writing to one store, or a follower that never applies again.
import { expect, it } from 'vitest';
import { SnapshotInstalls } from '../../../server/node/snapshot-installs.ts';

function create() {
  const told: string[] = [];
  const running: (() => void)[] = [];
  const state = { isStopped: false };
  const installs = new SnapshotInstalls({
    installer: {
      save: (_snapshot, done) => done(),
      install: ({ metadata }, done) => {
        told.push(`install ${metadata.index}`);
        running.push(done);
      },
    },
    pause: (done) => {
      told.push('pause');
      done();
    },
    onInstalled: ({ metadata }) => told.push(`at ${metadata.index}`),
    resume: () => told.push('resume'),
    onBusy: () => undefined,
    isStopped: () => state.isStopped,
  });
  const save = (index) => installs.save({ metadata: { index } }, () => told.push(`saved ${index}`));
  const install = (index) => installs.install({ metadata: { index } });
  const receive = (index) => [save(index), install(index)];
  return {
    save,
    install,
    receive,
    state,
    finish: () => running.shift()(),
    told: () => told.splice(0),
  };
}

it('pauses and resumes for each of two snapshots that do not overlap', () => {
  const { receive, finish, told } = create();
  for (const index of [5, 9]) {
    receive(index);
    finish();
    expect(told()).toEqual([
      'pause',
      `saved ${index}`,
      `install ${index}`,
      `at ${index}`,
      'resume',
    ]);
  }
});

it('saves later snapshots at once, and installs only the newest after the running one', () => {
  const { receive, finish, told } = create();
  for (const index of [5, 9, 12]) receive(index);
  expect(told()).toEqual(['pause', 'saved 5', 'install 5', 'saved 9', 'saved 12']);
  finish();
  expect(told()).toEqual(['at 5', 'install 12']);
  finish();
  expect(told()).toEqual(['at 12', 'resume']);
});

it('stays paused for a snapshot that is not durable yet', () => {
  const { receive, save, install, finish, told } = create();
  receive(5);
  save(9);
  finish();
  expect(told()).not.toContain('resume');
  install(9);
  finish();
  expect(told()).toEqual(['install 9', 'at 9', 'resume']);
});

it('starts nothing after a stop', () => {
  const { receive, finish, told, state } = create();
  for (const index of [5, 9]) receive(index);
  told();
  state.isStopped = true;
  finish();
  expect(told()).toEqual([]);
});
