// Formats an HTTP/1.1 response head in Go's order: handler fields, date, body length.

import { STATUS_CODES } from 'node:http';
import type { HttpResponse } from '../http/types.ts';

type Headers = HttpResponse['headers'];

/** Caches the status line and fields for reused header objects. */
const starts: WeakMap<Headers, string> = new WeakMap();

/** `framing` is the body-length field with its line ending, or empty. */
export function responseHead(response: HttpResponse, framing: string, wallMs: number): string {
  return `${startOf(response)}Date: ${dateText(wallMs)}\r\n${framing}\r\n`;
}

function startOf({ status, headers }: HttpResponse): string {
  const known = status === 200 ? starts.get(headers) : undefined;
  if (known !== undefined) return known;
  let text = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n`;
  for (const [name, value] of Object.entries(headers)) {
    // Values may be untrusted and must not inject line breaks.
    text += `${titleCase(name)}: ${value.replaceAll(/[^ -~]/g, ' ')}\r\n`;
  }
  if (status === 200) starts.set(headers, text);
  return text;
}

/** Stays small, because the names come from our own code. */
const titled: Map<string, string> = new Map();

/** As Go writes names, for scripts that look for them in the output of curl -i. */
export function titleCase(name: string): string {
  const known = titled.get(name);
  if (known !== undefined) return known;
  const title = name.replaceAll(/(?:^|-)[a-z]/g, (start) => start.toUpperCase());
  titled.set(name, title);
  return title;
}

let dateSecond = 0;
let date = '';

/** Cached for each second. */
function dateText(wallMs: number): string {
  const second = Math.floor(wallMs / 1000);
  if (second !== dateSecond) {
    dateSecond = second;
    date = new Date(wallMs).toUTCString();
  }
  return date;
}
