// Goal: every signal that the client accepts ends its watchers and streams. Method: a signal built
// as the package node-abort-controller builds it. A failure means watches that cannot be canceled.
import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import { whenAborted } from '../../client/abort-listeners.ts';

it('follows a signal that does not pass itself to its listeners', () => {
  const emitter = new EventEmitter();
  const signal = {
    aborted: false,
    addEventListener: emitter.on.bind(emitter),
    removeEventListener: emitter.off.bind(emitter),
  };
  const called: number[] = [];
  const removals = [0, 1, 2].map((i) => whenAborted(signal, () => called.push(i)));
  removals[0]();
  emitter.emit('abort');
  expect(called).toEqual([1, 2]);
  for (const remove of removals) remove();
  expect(emitter.listenerCount('abort')).toBe(0);
});
