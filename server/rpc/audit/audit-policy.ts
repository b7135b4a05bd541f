// Validates an audit policy and decides which requests it selects. The first matching rule wins.

import { compareBytes, EMPTY_BYTES, prefixRangeEnd, utf8Bytes } from '../../../lib/base/bytes.ts';
import { hasPrefix } from '../../../lib/base/has-prefix.ts';
import { maybeYamlBoolean } from '../../../lib/base/yaml-boolean.ts';
import { AUDIT_KINDS, type AuditKind, type AuditRange, type AuditSubject } from './audit-event.ts';

/** Every request is compared with the rules in order. */
const AUDIT_RULES_MAX = 100;

/** A condition that is undefined matches every request. */
interface AuditRule {
  readonly log: boolean;
  readonly kinds: readonly string[] | undefined;
  readonly users: readonly string[] | undefined;
  readonly prefixes: readonly Uint8Array[] | undefined;
}

const DEFAULT_RULES = [{ kinds: ['write', 'admin', 'login'] }];

export class AuditPolicy {
  readonly whenFull: 'drop' | 'refuse';
  /** The keys at which the verdict on a key can change, ascending. */
  readonly bounds: readonly Uint8Array[];
  readonly #rules: readonly AuditRule[];

  /** Takes the parsed document. Throws an Error that names the wrong field. */
  constructor(document: unknown) {
    const { rules = DEFAULT_RULES, whenFull = 'drop' } = fieldsOf(document ?? {}, 'the policy', [
      'rules',
      'whenFull',
    ]);
    if (whenFull !== 'drop' && whenFull !== 'refuse')
      throw new Error('whenFull must be drop or refuse');
    if (!Array.isArray(rules) || rules.length === 0 || rules.length > AUDIT_RULES_MAX) {
      throw new Error(`rules must be a list of 1 to ${AUDIT_RULES_MAX} rules`);
    }
    this.whenFull = whenFull;
    this.#rules = rules.map((rule, index) => readRule(rule, `rules[${index}]`));
    const prefixes = this.#rules.flatMap((rule) => rule.prefixes ?? []);
    this.bounds = [EMPTY_BYTES, ...prefixes, ...prefixes.map(prefixRangeEnd)].sort(compareBytes);
  }

  /** False if no rule logs requests of this kind. */
  maySelect(kind: AuditKind): boolean {
    return this.#rules.some(({ log, kinds }) => log && kinds?.includes(kind) !== false);
  }

  /** One selected operation selects the request, so that none can hide behind another. */
  selects(user: string, { kind, ranges, selectAs }: AuditSubject): boolean {
    for (const range of selectAs ?? ranges) if (this.selectsRange(user, kind, range)) return true;
    return ranges.length === 0 && this.#verdict(user, kind, undefined);
  }

  selectsRange(user: string, kind: AuditKind, range: AuditRange): boolean {
    if (this.#verdict(user, range.kind ?? kind, range)) return true;
    return range.prevKv === true && this.#verdict(user, 'read', range);
  }

  #verdict(user: string, kind: AuditKind, range: AuditRange | undefined): boolean {
    for (const { log, kinds, users, prefixes } of this.#rules) {
      if (kinds?.includes(kind) === false || users?.includes(user) === false) continue;
      if (prefixes === undefined) return log;
      // A range is selected if any of its keys match, but excluded only if all do.
      const matches = log ? touches : isWithin;
      if (range !== undefined && prefixes.some((prefix) => matches(range, prefix))) return log;
    }
    return false;
  }
}

function touches({ key, rangeEnd }: AuditRange, prefix: Uint8Array): boolean {
  if (hasPrefix(key, prefix)) return true;
  if (rangeEnd === undefined || compareBytes(key, prefix) > 0) return false;
  return isOpenEnd(rangeEnd) || compareBytes(rangeEnd, prefix) > 0;
}

function isWithin({ key, rangeEnd }: AuditRange, prefix: Uint8Array): boolean {
  if (!hasPrefix(key, prefix)) return false;
  return (
    rangeEnd === undefined ||
    (!isOpenEnd(rangeEnd) && compareBytes(rangeEnd, prefixRangeEnd(prefix)) <= 0)
  );
}

function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}

function readRule(value: unknown, place: string): AuditRule {
  const { log: given = true, ...lists } = fieldsOf(value, place, [
    'log',
    'kinds',
    'users',
    'prefixes',
  ]);
  const log = maybeYamlBoolean(given);
  if (log === undefined) throw new Error(`${place}.log must be true or false`);
  const [kinds, users, prefixes] = ['kinds', 'users', 'prefixes'].map((name) =>
    textsOf(lists[name], `${place}.${name}`),
  );
  const unknown = kinds?.find((kind) => !AUDIT_KINDS.some((known) => known === kind));
  if (unknown !== undefined) {
    throw new Error(`${place}.kinds has ${JSON.stringify(unknown)}; use ${AUDIT_KINDS.join(', ')}`);
  }
  return { log, kinds, users, prefixes: prefixes?.map(utf8Bytes) };
}

function fieldsOf(
  value: unknown,
  place: string,
  names: readonly string[],
): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new Error(`${place} must be a mapping with the fields ${names.join(', ')}`);
  }
  const unknown = Object.keys(value).find((name) => !names.includes(name));
  if (unknown === undefined) return { ...value };
  throw new Error(
    `${place} has the unknown field ${JSON.stringify(unknown)}; use ${names.join(', ')}`,
  );
}

/** An empty list matches everything, as in Kubernetes' audit policy. */
function textsOf(value: unknown, place: string): readonly string[] | undefined {
  if (value === undefined) return undefined;
  if (!Array.isArray(value) || !value.every((item) => typeof item === 'string')) {
    throw new Error(`${place} must be a list of strings`);
  }
  return value.length === 0 ? undefined : value;
}
