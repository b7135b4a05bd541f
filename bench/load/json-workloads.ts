// JSON gateway workloads: single-key put and range. Each is a prebuilt HTTP request that is patched
// for every call.

import { type Keys, makeValue, placeOf, Random } from './keys.ts';
import type { LoadOptions, Task, Workload } from './task.ts';

class JsonTask implements Task {
  readonly path: string = '';
  readonly isStream: boolean = false;
  readonly #request: Buffer;
  readonly #keys: Keys;
  readonly #key: Buffer;
  readonly #place: number;
  readonly #random: Random;

  constructor(path: string, fields: string, { keys, endpoints }: LoadOptions, seed: number) {
    this.#keys = keys;
    this.#key = Buffer.from(keys.make(0));
    const key = this.#key.toString('base64');
    const body = `{"key":"${key}"${fields}}`;
    const head = `POST ${path} HTTP/1.1\r\nHost: ${endpoints[0]}\r\nContent-Length: ${body.length}`;
    this.#request = Buffer.from(`${head}\r\n\r\n${body}`);
    this.#place = placeOf(this.#request, Buffer.from(key));
    this.#random = new Random(seed);
  }

  begin(): Uint8Array {
    this.#keys.write(this.#random.below(this.#keys.count), this.#key, 0);
    this.#request.write(this.#key.toString('base64'), this.#place, 'latin1');
    return this.#request;
  }

  take(): void {}

  next(): undefined {
    return undefined;
  }
}

export const JSON_WORKLOADS: readonly Workload[] = [
  {
    name: 'put-json',
    about: 'put one random key over HTTP, as JSON; a connection per client',
    needsKeys: false,
    isJson: true,
    createTask: (options, client) => {
      const value = Buffer.from(makeValue(options.valueBytes, client)).toString('base64');
      const fields = `,"value":"${value}"`;
      return Promise.resolve(new JsonTask('/v3/kv/put', fields, options, client + 1));
    },
  },
  {
    name: 'range-json',
    about: 'read one key over HTTP, as JSON, linearizable; a connection per client',
    needsKeys: true,
    isJson: true,
    createTask: (options, client) =>
      Promise.resolve(new JsonTask('/v3/kv/range', '', options, client + 1)),
  },
];
