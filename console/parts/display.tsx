// Small components that only display data.
import type { ComponentChildren } from 'preact';
import { messageOf } from '../../lib/base/message-of.ts';
import type { Binary } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { linkTo } from '../route.ts';

export function Brand() {
  return (
    <div class="brand">
      <img src="icon.svg" alt="" width="28" height="28" />
      etcd-ts
    </div>
  );
}

/** Why an action failed. Queries use `Loaded`. */
export function Problem({ error }: { error: unknown }) {
  if (error === undefined) return null;
  return (
    <p class="problem bad" role="alert">
      {messageOf(error)}
    </p>
  );
}

export function Facts({ facts }: { facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

interface TableProps {
  readonly head: readonly string[];
  /** Shown in the place of a table without rows. */
  readonly empty: string;
  /** All columns but the first hold numbers. */
  readonly hasNumbers?: boolean;
  readonly children: readonly ComponentChildren[];
}

export function Table({ head, empty, hasNumbers, children }: TableProps) {
  if (children.length === 0) return <p class="empty">{empty}</p>;
  // On a narrow screen, the style sheet puts these names beside the cells.
  const style = Object.fromEntries(
    head.map((name, i) => [`--head-${i + 1}`, JSON.stringify(name)]),
  );
  return (
    <table style={style} class={hasNumbers ? 'numbers' : undefined}>
      <thead>
        <tr>
          {head.map((name) => (
            <th key={name}>{name}</th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}

export function Share({ part, whole }: { part: number; whole: number }) {
  const percent = `${Math.round((100 * part) / whole)}%`;
  return (
    <div
      class="share"
      role="img"
      aria-label={percent}
      title={percent}
      style={{ '--share': percent }}
    />
  );
}

export function KeyLink({ name }: { name: Binary }) {
  return (
    <a href={linkTo('keys', { key: name })}>
      <code>{showKey(name)}</code>
    </a>
  );
}
