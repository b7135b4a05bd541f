// Validates the fields of requests from the page and to the Top service.

import type {
  Binary,
  ClientQuery,
  HistoryQuery,
  HotQuery,
  Mark,
  SearchQuery,
  SizeQuery,
  Tree,
  TreePage,
} from './api.ts';
import {
  DEPTH_MAX,
  HOT_DURATION_MS_MAX,
  ROWS_MAX,
  SEARCH_TEXT_BYTES_MAX,
  SEPARATOR_BYTES_MAX,
} from './limits.ts';

/** A request that is malformed; the message names the field. */
export class FieldError extends Error {
  override readonly name: string = 'FieldError';
}

function fieldOf(request: unknown, name: string): unknown {
  return Reflect.get(Object(request), name);
}

export function text(request: unknown, name: string): string {
  const value = fieldOf(request, name);
  if (typeof value !== 'string') throw new FieldError(`${name} must be a string`);
  return value;
}

/** A wider character would compare as one key and be searched for as another. */
export function binary(request: unknown, name: string): Binary {
  const value = text(request, name);
  if (/[\u0100-\uffff]/.test(value)) throw new FieldError(`${name} must be a string of bytes`);
  return value;
}

export function integer(
  request: unknown,
  name: string,
  min: number,
  max: number = Number.MAX_SAFE_INTEGER,
): number {
  const value = fieldOf(request, name);
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max)
    return value;
  throw new FieldError(`${name} must be an integer from ${min} to ${max}`);
}

export function texts(request: unknown, name: string, countMax: number): readonly string[] {
  const value = fieldOf(request, name);
  const isList = Array.isArray(value) && value.length <= countMax;
  if (isList && value.every((item) => typeof item === 'string')) return value;
  throw new FieldError(`${name} must be a list of at most ${countMax} strings`);
}

function separatorOf(request: unknown): Binary {
  const separator = binary(request, 'separator');
  if (separator.length <= SEPARATOR_BYTES_MAX) return separator;
  throw new FieldError(`separator must have at most ${SEPARATOR_BYTES_MAX} bytes`);
}

export function treeOf(request: unknown): Tree {
  return {
    prefix: binary(request, 'prefix'),
    separator: separatorOf(request),
    expanded: texts(request, 'expanded', ROWS_MAX),
    revision: integer(request, 'revision', 1),
  };
}

export function markOf(request: unknown): Mark {
  const from = fieldOf(request, 'from');
  return { key: binary(from, 'key'), isFolder: fieldOf(from, 'isFolder') === true };
}

export function treePageOf(request: unknown): TreePage {
  return {
    ...treeOf(request),
    from: markOf(request),
    skip: integer(request, 'skip', 0),
    limit: integer(request, 'limit', 1, ROWS_MAX),
  };
}

export function hotQueryOf(request: unknown): HotQuery {
  return {
    prefix: binary(request, 'prefix'),
    durationMs: integer(request, 'durationMs', 1, HOT_DURATION_MS_MAX),
    limit: integer(request, 'limit', 1, ROWS_MAX),
  };
}

export function sizeQueryOf(request: unknown): SizeQuery {
  return {
    prefix: binary(request, 'prefix'),
    separator: separatorOf(request),
    depth: integer(request, 'depth', 1, DEPTH_MAX),
    limit: integer(request, 'limit', 1, ROWS_MAX),
  };
}

function orderOf<Order>(request: unknown, orders: readonly Order[]): Order {
  const order = orders.find((each) => each === fieldOf(request, 'sortBy'));
  if (order === undefined) throw new FieldError(`sortBy must be one of ${orders.join(', ')}`);
  return order;
}

export function historyQueryOf(request: unknown): HistoryQuery {
  return { ...sizeQueryOf(request), sortBy: orderOf(request, ['bytes', 'revisions']) };
}

export function clientQueryOf(request: unknown): ClientQuery {
  return {
    durationMs: integer(request, 'durationMs', 1, HOT_DURATION_MS_MAX),
    limit: integer(request, 'limit', 1, ROWS_MAX),
    sortBy: orderOf(request, ['bytes', 'time', 'requests', 'watchers', 'leases', 'connections']),
    byPort: fieldOf(request, 'byPort') === true,
  };
}

export function searchQueryOf(request: unknown): SearchQuery {
  const wanted = binary(request, 'text');
  if (wanted === '' || wanted.length > SEARCH_TEXT_BYTES_MAX) {
    throw new FieldError(`text must have 1 to ${SEARCH_TEXT_BYTES_MAX} bytes`);
  }
  return {
    prefix: binary(request, 'prefix'),
    text: wanted,
    inValues: fieldOf(request, 'inValues') === true,
    from: binary(request, 'from'),
    isShort: fieldOf(request, 'isShort') === true,
  };
}
