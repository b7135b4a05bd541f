// The types of the generated table of messages, gen/json-table.ts. Types only.

export interface MethodText {
  /** "/etcdserverpb.KV/Put". */
  readonly path: string;
  readonly request: string;
  readonly response: string;
  readonly kind: 'unary' | 'serverStream' | 'bidi';
  /** "/v3/kv/put"; some methods have two. */
  readonly routes: readonly string[];
}

/** One text per field: "number name type", then "repeated" or the full name of its oneof. */
export type MessageText = readonly string[];

/** Names as in the .proto files. */
export type EnumText = Readonly<Record<string, number>>;
