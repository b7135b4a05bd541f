// Implements `kubectl etcd-ts report`, which writes diagnostics to files that can be reviewed
// before sharing. Secrets are never read. Values of environment variables, and copies of objects in
// annotations, are omitted.

import { join } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';
import { escapeControls, shownArguments, withoutUrlPasswords } from '../../lib/base/safe-text.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { makeDirectoriesSync, replaceFile } from '../../lib/process/durable-files.ts';
import { writeOut } from '../../lib/process/output.ts';
import { LABEL_CLUSTER } from '../api/labels.ts';
import { isJson, type Json, recordAt, textAt } from '../kube/decode.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { textFlag } from './command-context.ts';
import { logOf, podNames } from './logs.ts';

/** Log lines per member in a report: hours for a healthy member, minutes for a failing one. */
const REPORT_LINES = 5_000;

const LEFT_OUT = '(left out)';
/** This annotation repeats the whole object, including its values. */
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Fields of log and audit lines that can hold keys or values of environment variables. */
const PRIVATE_FIELDS = [
  'request',
  'request content',
  'detail',
  'key',
  'rangeEnd',
  'ranges',
  'variable-value',
];

export const reportCommand: Command = command(
  {
    use: 'report [cluster]',
    short: 'Writes objects, events and logs of a cluster into a directory',
    long: 'Without Secrets, keys, values and passwords. Review the files before sharing them.',
    flags: [textFlag('output', 'directory (default: the name of the cluster and "-report")', 'o')],
    argsMax: 1,
    isReading: true,
  },
  async (workplace, { args: [name], flags }) => {
    const cluster = await findCluster(workplace, name);
    const given = flags.text('output');
    const directory = given === '' ? `${cluster.metadata.name}-report` : given;
    makeDirectoriesSync(directory);
    const write = (file: string, text: string): Promise<void> =>
      replaceFile(join(directory, file), escapeControls(text), 0o666);
    for (const [file, read] of Object.entries(partsOf(workplace, cluster.metadata.name))) {
      // An unreadable part does not prevent writing the others.
      const found = await read().catch((error: unknown) => ({ error: messageOf(error) }));
      await write(`${file}.json`, `${JSON.stringify(withoutValues(found), undefined, 2)}\n`);
    }
    for (const member of await podNames(workplace, cluster)) {
      await write(`${member}.log`, await logText(workplace, member));
    }
    writeOut(`${directory}\n`);
  },
);

function partsOf(
  workplace: Workplace,
  name: string,
): Readonly<Record<string, () => Promise<unknown>>> {
  const labelled = (resource: string) => (): Promise<unknown> =>
    workplace.list(workplace.core(resource), `${LABEL_CLUSTER}=${name}`);
  const ofCluster = async (): Promise<unknown> => {
    const events = await workplace.list(workplace.core('events'));
    return events.filter((event) => {
      const subject = textAt(recordAt(event, 'involvedObject'), 'name') ?? '';
      return (
        subject === name || subject.startsWith(`${name}-`) || subject.startsWith(`data-${name}-`)
      );
    });
  };
  return {
    cluster: () => workplace.get(workplace.own(`etcdclusters/${name}`)),
    members: () => workplace.list(workplace.own('etcdmembers'), `${LABEL_CLUSTER}=${name}`),
    pods: labelled('pods'),
    services: labelled('services'),
    volumes: labelled('persistentvolumeclaims'),
    events: ofCluster,
    kubernetes: () => workplace.get('/version'),
  };
}

async function logText(workplace: Workplace, member: string): Promise<string> {
  const lines: string[] = [];
  try {
    const options = { tail: REPORT_LINES, follow: false };
    for await (const line of logOf(workplace, member, options)) lines.push(redactLine(line));
  } catch (error) {
    lines.push(messageOf(error));
  }
  return `${lines.join('\n')}\n`;
}

/** Both log formats end in a JSON object. */
export function redactLine(line: string): string {
  const start = line.indexOf('{"');
  if (start < 0) return withoutUrlPasswords(line);
  try {
    const fields: unknown = JSON.parse(line.slice(start), redactField);
    return line.slice(0, start) + JSON.stringify(withoutValues(fields));
  } catch {
    // A truncated line may hold anything.
    return line.slice(0, start) + LEFT_OUT;
  }
}

function redactField(name: string, value: unknown): unknown {
  if (PRIVATE_FIELDS.includes(name) && typeof value !== 'number') return LEFT_OUT;
  return name === 'environment-variable' ? String(value).replace(/=.*/s, `=${LEFT_OUT}`) : value;
}

/** Removes the values of environment variables, which often hold passwords. */
export function withoutValues(value: unknown): unknown {
  if (typeof value === 'string') return withoutUrlPasswords(value);
  if (Array.isArray(value)) {
    return value.every((item) => typeof item === 'string')
      ? shownArguments(value)
      : value.map(withoutValues);
  }
  if (!isJson(value)) return value;
  const kept = Object.entries(value).filter(
    ([key]) => !['managedFields', LAST_APPLIED].includes(key),
  );
  return Object.fromEntries(
    kept.map(([key, field]): [string, unknown] => [
      key,
      key === 'env' && Array.isArray(field) ? field.map(withoutValue) : withoutValues(field),
    ]),
  );
}

function withoutValue(variable: unknown): unknown {
  const given: Json = isJson(variable) ? variable : {};
  return 'value' in given ? { ...given, value: LEFT_OUT } : given;
}
