// Reads a chart from its folder, and renders it with Helm.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load, loadAll } from 'js-yaml';
import { helm } from './helm.ts';
import type { JsonSchema } from './json-schema.ts';

export type Values = Readonly<Record<string, unknown>>;

export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

export interface Chart {
  /** Chart.yaml. */
  readonly about: Values;
  readonly values: Values;
  readonly schema: JsonSchema;
  readonly folder: string;
}

export interface Release {
  readonly name: string;
  readonly namespace: string;
}

export function loadChart(folder: string): Chart {
  return {
    about: readYaml(join(folder, 'Chart.yaml')),
    values: readYaml(join(folder, 'values.yaml')),
    schema: JSON.parse(readFileSync(join(folder, 'values.schema.json'), 'utf8')),
    folder,
  };
}

/** The objects that `helm template` renders, hooks included. Throws when Helm refuses the values. */
export function renderObjects(
  { folder }: Chart,
  { name, namespace }: Release,
  values: Values = {},
): readonly KubeObject[] {
  return parseObjects(folder, helm(['template', name, folder, `--namespace=${namespace}`], values));
}

export function parseObjects(name: string, text: string): readonly KubeObject[] {
  return loadAll(text)
    .filter((value) => value !== null && value !== undefined)
    .map((value) => {
      if (!isKubeObject(value)) throw new Error(`${name} has something that is no object`);
      return value;
    });
}

function readYaml(path: string): Values {
  const value = load(readFileSync(path, 'utf8'));
  if (!isRecord(value)) throw new Error(`${path} is no map`);
  return value;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isKubeObject(value: unknown): value is KubeObject {
  return (
    isRecord(value) &&
    typeof value['apiVersion'] === 'string' &&
    typeof value['kind'] === 'string' &&
    isRecord(value['metadata']) &&
    typeof value['metadata']['name'] === 'string'
  );
}
