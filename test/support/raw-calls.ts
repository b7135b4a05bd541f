// Calls a member as a given user, once and with plain grpc-js. The outcome is one line: the status
// and text of a refusal, or the bytes of the answer without its header.

import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { Reader } from '../../lib/proto/reader.ts';

const CALL_TIMEOUT_MS = 20_000;
/** A call's payload is its whole body here. */
const HEADER_TAG = 10;

export class RawCalls {
  readonly #client: Client;

  constructor(endpoint: string) {
    this.#client = new Client(endpoint, credentials.createInsecure(), {
      'grpc.use_local_subchannel_pool': 1,
    });
  }

  /**
   * The first answer to one message, be the call a unary one or a stream. `token` undefined: nobody
   * says who asks. Throws the ServiceError of a refusal.
   */
  ask(path: string, request: Uint8Array, token: string | undefined): Promise<Uint8Array> {
    const metadata = new Metadata();
    if (token !== undefined) metadata.set('token', token);
    const deadline = Date.now() + CALL_TIMEOUT_MS;
    const method = `/etcdserverpb.${path}`;
    const call = this.#client.makeBidiStreamRequest(method, asBuffer, asIs, metadata, { deadline });
    return new Promise((resolve, reject) => {
      call.on('data', (bytes: Buffer) => {
        resolve(bytes);
        call.cancel();
      });
      call.on('error', reject);
      call.on('end', () => reject(new Error(`${path}: no answer`)));
      call.write(request);
      // A watch whose client has said all ends; every other call waits for exactly that.
      if (!path.startsWith('Watch/')) call.end();
    });
  }

  /** What came of it, in one line. */
  async tell(path: string, request: Uint8Array, token: string | undefined): Promise<string> {
    try {
      const answer = withoutHeader(await this.ask(path, request, token));
      return `ok ${Buffer.from(answer).toString('latin1')}`.trimEnd();
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && 'details' in error)) throw error;
      return `${error.code} ${error.details}`;
    }
  }

  close(): void {
    this.#client.close();
  }
}

/** Terms, ids and revisions of the moment are each server's own. */
function withoutHeader(answer: Uint8Array): Uint8Array {
  const reader = new Reader(answer, 0, answer.length);
  if (answer.length === 0 || reader.tag() !== HEADER_TAG) return answer;
  reader.skip(HEADER_TAG);
  return answer.subarray(reader.pos);
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function asIs(bytes: Buffer): Buffer {
  return bytes;
}
