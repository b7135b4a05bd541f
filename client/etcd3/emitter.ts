// An emitter whose events are typed only in `on`, as in etcd3. Node's generic EventEmitter would
// reject programs that compile with etcd3, and older versions of @types/node lack it.
import { EventEmitter } from 'node:events';

export class Emitter<Events extends Record<keyof Events, unknown[]>> extends EventEmitter {
  /** Adds a listener for an event. */
  override on<Name extends keyof Events & string>(
    event: Name,
    listener: (...values: Events[Name]) => void,
  ): this;
  override on(event: string, listener: () => void): this {
    return super.on(event, listener);
  }
}
