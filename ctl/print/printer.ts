// A printer formats one response type in each --write-out format. Adding a printer needs no other
// change in this folder.
import type { Piece } from '../../lib/process/output.ts';
import { encodeAuthUserAddResponse, type ResponseHeader } from '../../lib/proto/gen/rpc.ts';
import { headerFields } from './fields.ts';
import type { Json } from './go-json.ts';
import { messageJson } from './json.ts';
import type { Rows } from './table.ts';

/** Omitted formats are unsupported. `isHex` is the value of --hex. */
export interface Printer<Answer> {
  readonly simple: (answer: Answer, isHex: boolean) => readonly Piece[];
  /** Text that the simple format first writes to standard error. */
  readonly problems?: (answer: Answer) => string;
  /** Text that follows a table, on standard error. */
  readonly notes?: (answer: Answer) => string;
  readonly fields?: (answer: Answer, isHex: boolean) => readonly string[];
  readonly json: (answer: Answer, isHex: boolean) => Json;
  readonly protobuf?: (answer: Answer) => Uint8Array;
  readonly table?: (answer: Answer) => Rows;
}

/** A printer that supports every format except table. */
export type MessagePrinter<Answer> = Required<
  Omit<Printer<Answer>, 'problems' | 'notes' | 'table'>
>;

/** A server response, which commands extend with their own context. */
export interface Acknowledgement {
  readonly response: { readonly header: ResponseHeader | undefined };
}

/** Prints header-only responses. Only the simple format describes the action. */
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
