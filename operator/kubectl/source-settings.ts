// Reads the etcd settings of a StatefulSet from its variables, its command line and its
// configuration file. Pure.

import { load } from 'js-yaml';
import { FILE_KEYS } from '../api/gen/etcd-flags.ts';
import { isJson, type Json, listAt, recordAt, textAt } from '../kube/decode.ts';
import { isEtcdSetting } from './takeover-settings.ts';

export interface SecretKey {
  readonly secret: string;
  readonly key: string;
}

/** Bitnami's scripts pass this file to etcd if it exists. */
const BITNAMI_FILE = '/opt/bitnami/etcd/conf/etcd.yaml';

export class SourceSettings {
  readonly pod: Json;
  readonly container: Json;
  /** What may hold settings but cannot be read here, such as "config-file" or "secret/NAME". */
  readonly unread: string[] = [];
  /** By the current name of the flag. A value that is not known keeps a `$`. */
  readonly #values: Map<string, string> = new Map();

  /** `configMaps` holds the data of those that the container reads, by name. */
  constructor(statefulSet: Json, configMaps: ReadonlyMap<string, Json> = new Map()) {
    this.pod = recordAt(statefulSet, 'spec', 'template', 'spec');
    const containers = listAt(this.pod, 'containers');
    this.container =
      containers.find(({ name }) => name === 'etcd') ??
      containers.find(({ image }) => String(image).includes('etcd')) ??
      containers[0] ??
      {};
    const variables = this.#variables(configMaps);
    const expand = (text: string): string =>
      text.replace(
        /\$(?:[({](\w+)[)}]|(\w+))/g,
        (whole, name?: string, bare?: string) => variables.get(name ?? bare ?? '') ?? whole,
      );
    for (const [name, value] of variables) {
      // Bitnami's scripts write ETCD_CFG_ variables into a configuration file.
      const flag = /^ETCD_(?:CFG_)?(.+)$/.exec(name)?.[1];
      if (flag !== undefined) this.#set(flag.toLowerCase().replaceAll('_', '-'), expand(value));
    }
    // The flags may also be part of a shell script.
    const words = [this.container['command'] ?? [], this.container['args'] ?? []].flat().join(' ');
    const line = expand(words).replace(/^\s*#.*$|\\\r?\n|["']/gm, '');
    for (const [whole, name = '', joined, next = 'true'] of line.matchAll(
      /(?<!\S)--?([a-z][-a-z0-9]+)(?:=(\S*)|[ \t]+(?!-)(\S+))?/g,
    )) {
      if (whole.startsWith('--') || isEtcdSetting(name)) this.#set(name, joined ?? next);
    }
    this.#readFile(configMaps);
  }

  #set(name: string, value: string): void {
    const current = name.replace(/^experimental-/, '');
    this.#values.set(isEtcdSetting(current) ? current : name, value);
  }

  /** With a configuration file, etcd ignores its flags and variables. */
  #readFile(configMaps: ReadonlyMap<string, Json>): void {
    const given = this.get('config-file');
    const path = given ?? this.get('conf-file') ?? BITNAMI_FILE;
    const origin = this.#originOf(path, 'configMap');
    const data = configMaps.get(origin?.name ?? '');
    const content = parseFile(textAt(data ?? {}, origin?.key ?? ''));
    if (content === undefined) {
      const isMounted = origin === undefined ? this.secretAt(path) : data?.[origin.key];
      if (given !== undefined || isMounted !== undefined) this.unread.push('config-file');
      return;
    }
    for (const name of this.#values.keys()) if (isEtcdSetting(name)) this.#values.delete(name);
    for (const [key, value] of flatten(content, '')) this.#set(FILE_KEYS.get(key) ?? key, value);
  }

  #variables(configMaps: ReadonlyMap<string, Json>): ReadonlyMap<string, string> {
    const dataOf = (reference: Json): Json => configMaps.get(textAt(reference, 'name') ?? '') ?? {};
    const variables = new Map<string, string>();
    for (const from of listAt(this.container, 'envFrom')) {
      const secret = textAt(recordAt(from, 'secretRef'), 'name');
      if (secret !== undefined) this.unread.push(`secret/${secret}`);
      for (const [name, value] of Object.entries(dataOf(recordAt(from, 'configMapRef'))))
        variables.set(`${from['prefix'] ?? ''}${name}`, String(value));
    }
    for (const entry of listAt(this.container, 'env')) {
      const reference = recordAt(entry, 'valueFrom', 'configMapKeyRef');
      const value = textAt(entry, 'value') ?? textAt(dataOf(reference), String(reference['key']));
      const name = String(entry['name']);
      variables.set(name, value ?? (entry['valueFrom'] ? `$(${name})` : ''));
    }
    return variables;
  }

  get configMapNames(): readonly string[] {
    const path = this.get('config-file') ?? this.get('conf-file') ?? BITNAMI_FILE;
    return [
      { ...this.#originOf(path, 'configMap') },
      ...listAt(this.container, 'envFrom').map((from) => recordAt(from, 'configMapRef')),
      ...listAt(this.container, 'env').map((entry) =>
        recordAt(entry, 'valueFrom', 'configMapKeyRef'),
      ),
    ].flatMap((reference) => textAt(reference, 'name') ?? []);
  }

  get(flag: string): string | undefined {
    return this.#values.get(flag) || undefined;
  }

  /** All that have a value, sorted. */
  get names(): readonly string[] {
    return [...this.#values.keys()].filter((name) => this.get(name) !== undefined).sort();
  }

  /** True if the value comes from a Secret, or is computed when the Pod starts. */
  isUnknown(flag: string): boolean {
    return /[$`]/.test(this.get(flag) ?? '');
  }

  isOn(flag: string): boolean {
    return /^(t|true|yes|1)$/i.test(this.get(flag) ?? '');
  }

  /** Bitnami's chart passes it as a variable or as a file. */
  get rootPassword(): SecretKey | undefined {
    const entry = listAt(this.container, 'env').find(({ name }) => name === 'ETCD_ROOT_PASSWORD');
    const { name, key } = recordAt(entry, 'valueFrom', 'secretKeyRef');
    return name === undefined
      ? this.secretAt(this.get('root-password-file') ?? '')
      : { secret: String(name), key: String(key) };
  }

  /** The innermost mount that holds a path. */
  mountAt(path: string): Json | undefined {
    return listAt(this.container, 'volumeMounts')
      .filter((mount) => `${path}/`.startsWith(folderOf(mount)))
      .sort((a, b) => folderOf(b).length - folderOf(a).length)[0];
  }

  secretAt(path: string): SecretKey | undefined {
    const origin = this.#originOf(path, 'secret');
    return origin && { secret: origin.name, key: origin.key };
  }

  #originOf(
    path: string,
    kind: 'secret' | 'configMap',
  ): { readonly name: string; readonly key: string } | undefined {
    const mount = this.mountAt(path) ?? {};
    const volume = listAt(this.pod, 'volumes').find(({ name }) => name === mount['name']);
    const below = path.slice(folderOf(mount).length);
    const file = [textAt(mount, 'subPath'), below].filter(Boolean).join('/');
    const origins = [volume, ...listAt(recordAt(volume, 'projected'), 'sources')].flatMap(
      (holder) => {
        const source = recordAt(holder, kind);
        const name = textAt(source, 'secretName') ?? textAt(source, 'name');
        const items = listAt(source, 'items');
        const item = items.find((each) => each['path'] === file);
        const key = items.length === 0 ? file : textAt(item ?? {}, 'key');
        return name === undefined || key === undefined
          ? []
          : { name, key, isNamed: item !== undefined };
      },
    );
    const origin = origins.find(({ isNamed }) => isNamed) ?? origins[0];
    return origin && { name: origin.name, key: origin.key };
  }
}

function parseFile(text: string | undefined): Json | undefined {
  try {
    const content = text === undefined ? undefined : load(text, { json: true });
    return isJson(content) ? content : undefined;
  } catch {
    // It may be a template that a script fills in. The caller reports the file as unread.
    return undefined;
  }
}

/** The keys in lower case, as "section.key", with their values as a flag would have them. */
function flatten(content: Json, prefix: string): readonly (readonly [string, string])[] {
  return Object.entries(content).flatMap(([name, value]) => {
    const key = `${prefix}${name.toLowerCase()}`;
    return isJson(value) ? flatten(value, `${key}.`) : [[key, String(value ?? '')] as const];
  });
}

function folderOf(mount: Json): string {
  return String(mount['mountPath']).replace(/\/?$/, '/');
}
