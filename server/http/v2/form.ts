// Parses form fields as Go's net/http does: the body takes precedence over the query, and the first
// value of a field wins.

import { utf8Text } from '../../../lib/base/bytes.ts';
import type { HttpRequest } from '../types.ts';

/** A malformed form field. */
export class FormError extends Error {
  override readonly name: string = 'FormError';
}

const BODY_METHODS: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH']);
const BODY_TYPE = 'application/x-www-form-urlencoded';

export class Form {
  readonly #body: URLSearchParams;
  readonly #query: URLSearchParams;

  private constructor(body: URLSearchParams, query: URLSearchParams) {
    this.#body = body;
    this.#query = query;
  }

  /** Throws FormError if the body or query is malformed. */
  static of({ method, headers, body, query, rawQuery = '' }: HttpRequest): Form {
    const type = (headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase();
    const text = BODY_METHODS.has(method) && type === BODY_TYPE ? utf8Text(body) : '';
    checkForm(text);
    checkForm(rawQuery);
    return new Form(new URLSearchParams(text), query);
  }

  has(name: string): boolean {
    return this.#body.has(name) || this.#query.has(name);
  }

  /** Empty when it is not given. */
  text(name: string): string {
    return this.#body.get(name) ?? this.#query.get(name) ?? '';
  }

  /** Returns false if missing and undefined if invalid. Go: strconv.ParseBool. */
  flag(name: string): boolean | undefined {
    if (!this.has(name)) return false;
    const text = this.text(name);
    if (/^(?:1|t|T|TRUE|true|True)$/.test(text)) return true;
    return /^(?:0|f|F|FALSE|false|False)$/.test(text) ? false : undefined;
  }

  /** Returns 0n if missing and undefined if not an unsigned 64-bit integer. */
  count(name: string): bigint | undefined {
    if (!this.has(name)) return 0n;
    const text = this.text(name);
    if (!/^\d{1,64}$/.test(text)) return undefined;
    const count = BigInt(text);
    return count < 2n ** 64n ? count : undefined;
  }
}

function checkForm(text: string): void {
  if (text.includes(';')) throw new FormError('invalid semicolon separator in query');
  const broken = /%(?![0-9a-fA-F]{2}).{0,2}/su.exec(text)?.[0];
  if (broken !== undefined) throw new FormError(`invalid URL escape ${JSON.stringify(broken)}`);
}
