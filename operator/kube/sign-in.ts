// Gets credentials from a kubeconfig's `exec` program or `auth-provider`, and keeps them for as
// long as they are valid. client-go: plugin/pkg/client/auth.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { isatty } from 'node:tty';
import { messageOf } from '../../lib/base/message-of.ts';
import { maybeYamlBoolean } from '../../lib/base/yaml-boolean.ts';
import { hasCode } from '../../lib/process/files.ts';
import { parseYaml } from '../../lib/yaml/yaml.ts';
import { type Json, listAt, recordAt, textAt } from './decode.ts';
import type { Target } from './kubeconfig.ts';
import { allowedProgram } from './kuberc.ts';
import { ID_TOKEN_MARGIN_MS, SIGN_IN_MS } from './limits.ts';

export interface Credential {
  readonly token?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly expiresMs: number;
}

export interface SignInOptions {
  readonly target: Target;
  /** A person is there, who can answer a prompt and may take any time. */
  readonly isAttended: boolean;
  /** The flags that lead kubectl to the target. */
  readonly kubectlFlags: readonly string[];
  /** Reads the target's user from the kubeconfig again. */
  readonly readUser: () => Json;
}

const CLUSTER_EXTENSION = 'client.authentication.k8s.io/exec';

/** As in kubectl, credentials in the file come first. */
export function needsSignIn(user: Json): boolean {
  const has = (...keys: readonly string[]): boolean => keys.some((key) => key in user);
  if (has('token', 'tokenFile', 'username')) return false;
  return (
    has('auth-provider') || (has('exec') && !has('client-certificate', 'client-certificate-data'))
  );
}

export class SignIn {
  readonly #options: SignInOptions;
  readonly #closed: AbortController = new AbortController();
  #known: Credential | undefined;
  #pending: Promise<Credential> | undefined;

  constructor(options: SignInOptions) {
    this.#options = options;
  }

  /** Concurrent requests share one run of the program. */
  async credential(): Promise<Credential> {
    if (this.#known !== undefined && this.#known.expiresMs > Date.now()) return this.#known;
    const isExec = 'exec' in this.#options.target.user;
    this.#pending ??= (isExec ? this.#fromProgram() : this.#fromProvider()).finally(() => {
      this.#pending = undefined;
    });
    this.#known = await this.#pending;
    return this.#known;
  }

  /** The server has refused the credential, so the next request gets a new one. */
  forget(): void {
    this.#known = undefined;
  }

  /** Ends a program that is still running. */
  close(): void {
    this.#closed.abort();
  }

  async #fromProgram(): Promise<Credential> {
    const { target, isAttended } = this.#options;
    const exec = recordAt(target.user, 'exec');
    const { apiVersion, interactiveMode: mode, args } = exec;
    const command = textAt(exec, 'command') ?? '';
    const interactive = mode !== 'Never' && isAttended && isatty(0);
    if (mode === 'Always' && !interactive) {
      throw new Error(
        `${command} has interactiveMode Always, and standard input is not a terminal`,
      );
    }
    const wantsCluster = maybeYamlBoolean(exec['provideClusterInfo']) === true;
    const spec = { ...(wantsCluster && { cluster: clusterInfo(target.cluster) }), interactive };
    const env = {
      ...Object.fromEntries(listAt(exec, 'env').map(({ name, value }) => [name, `${value ?? ''}`])),
      KUBERNETES_EXEC_INFO: JSON.stringify({ kind: 'ExecCredential', apiVersion, spec }),
    };
    // The preferences are kubectl's, so they bind the plugin and not the operator.
    const program = isAttended ? allowedProgram(command) : command;
    const words = [program, ...(Array.isArray(args) ? args.map(String) : [])];
    const output = await this.#run(words, { env, interactive, hint: textAt(exec, 'installHint') });
    return credentialIn(output, command, apiVersion);
  }

  /** kubectl renews the token, because a new refresh token must be stored under its lock. */
  async #fromProvider(): Promise<Credential> {
    const { readUser, kubectlFlags } = this.#options;
    const stored = idTokenOf(readUser());
    if (stored.expiresMs > Date.now()) return stored;
    const hint = 'It is needed to renew the id-token of the kubeconfig.';
    await this.#run(['kubectl', ...kubectlFlags, 'get', '--raw=/version'], { hint });
    return idTokenOf(readUser());
  }

  /** Returns the program's standard output. Its standard error, with any prompt, is ours. */
  async #run([command = '', ...args]: readonly string[], options: RunOptions): Promise<string> {
    const limits = this.#options.isAttended ? [] : [AbortSignal.timeout(SIGN_IN_MS)];
    const child = spawn(command, args, {
      env: { ...process.env, ...options.env },
      stdio: [options.interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
      signal: AbortSignal.any([this.#closed.signal, ...limits]),
    });
    try {
      const [output, [code, signal]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
      if (code === 0) return output;
      throw new Error(signal ?? `exit code ${code}`);
    } catch (cause) {
      child.stdout.destroy();
      const failure = hasCode(cause, 'ENOENT')
        ? `not found: install it, or correct the kubeconfig. ${options.hint ?? ''}`
        : `failed: ${messageOf(cause)}`;
      throw new Error(`executable ${command} ${failure.trim()}`, { cause });
    }
  }
}

interface RunOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly interactive?: boolean;
  /** Shown if the program is missing. */
  readonly hint: string | undefined;
}

function clusterInfo(cluster: Json): Json {
  const caFile = textAt(cluster, 'certificate-authority');
  const extension = listAt(cluster, 'extensions').find(({ name }) => name === CLUSTER_EXTENSION);
  return {
    server: cluster['server'],
    'tls-server-name': cluster['tls-server-name'],
    'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'] || undefined,
    'certificate-authority-data': caFile
      ? readFileSync(caFile, 'base64')
      : cluster['certificate-authority-data'],
    'proxy-url': cluster['proxy-url'],
    'disable-compression': maybeYamlBoolean(cluster['disable-compression']) || undefined,
    config: extension?.['extension'] ?? null,
  };
}

/** Errors never quote the output, which may have a token. */
function credentialIn(output: string, command: string, apiVersion: unknown): Credential {
  const answer = parsed(output);
  const kind = answer['kind'] || 'ExecCredential';
  if (kind !== 'ExecCredential' || answer['apiVersion'] !== apiVersion) {
    throw new Error(
      `${command} printed no ExecCredential of ${apiVersion}, which the kubeconfig names`,
    );
  }
  const status = recordAt(answer, 'status');
  const [token, cert, key, end] = [
    'token',
    'clientCertificateData',
    'clientKeyData',
    'expirationTimestamp',
  ].map((field) => textAt(status, field) || undefined);
  if (!(token || cert) || !cert !== !key) {
    throw new Error(`${command} printed no token, or no certificate with its key`);
  }
  return { token, cert, key, expiresMs: end === undefined ? Infinity : Date.parse(end) };
}

function idTokenOf(user: Json): Credential {
  const token = textAt(recordAt(user, 'auth-provider', 'config'), 'id-token');
  const claims = parsed(Buffer.from(token?.split('.')[1] ?? '', 'base64url').toString());
  return { token, expiresMs: Number(claims['exp']) * 1000 - ID_TOKEN_MARGIN_MS };
}

/** Empty unless the text is a mapping. client-go reads YAML too. */
function parsed(json: string): Json {
  try {
    return recordAt(parseYaml(json));
  } catch {
    return {};
  }
}
