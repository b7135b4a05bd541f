// Owns what a printer is: one answer's form in every format of --write-out. There is one printer
// for each answer that etcdctl shows; a new one needs no change anywhere else in this folder.
import type { Piece } from '../../lib/process/output.ts';
import { encodeAuthUserAddResponse, type ResponseHeader } from '../../lib/proto/gen/rpc.ts';
import { headerFields } from './fields.ts';
import type { Json } from './go-json.ts';
import { messageJson } from './json.ts';
import type { Rows } from './table.ts';

/** Formats that are left out are not supported for the answer. Hexadecimal is --hex. */
export interface Printer<Answer> {
  readonly simple: (answer: Answer, isHex: boolean) => readonly Piece[];
  /** What the format simple tells on standard error, before the rest. */
  readonly problems?: (answer: Answer) => string;
  readonly fields?: (answer: Answer, isHex: boolean) => readonly string[];
  readonly json: (answer: Answer, isHex: boolean) => Json;
  readonly protobuf?: (answer: Answer) => Uint8Array;
  readonly table?: (answer: Answer) => Rows;
}

/** Of answers that all formats but the table have a form for. */
export type MessagePrinter<Answer> = Required<Omit<Printer<Answer>, 'problems' | 'table'>>;

/** An answer of the server, and what the command knows besides. */
export interface Acknowledgement {
  readonly response: { readonly header: ResponseHeader | undefined };
}

/** Of answers that hold a header and nothing else: only the format simple says what was done. */
export function headerPrinter<Answer extends Acknowledgement>(
  simple: (answer: Answer) => readonly Piece[],
): MessagePrinter<Answer> {
  return {
    simple,
    fields: ({ response }, isHex) => headerFields(response.header, isHex),
    json: ({ response }) => messageJson(response),
    // All of them have the header in the same field.
    protobuf: ({ response }) => encodeAuthUserAddResponse(response),
  };
}
