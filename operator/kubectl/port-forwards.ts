// Reaches members from outside Kubernetes with one `kubectl port-forward` each, which supports
// every kind of credentials and proxy. They end with the command that needs them.
import { type ChildProcess, spawn } from 'node:child_process';
import { isatty } from 'node:tty';
import { writeError } from '../../lib/process/output.ts';
import { PORTS } from '../api/names.ts';
import type { Workplace } from './command-context.ts';

/** kubectl has to find the Pod's node and connect to its kubelet. */
const FORWARD_MS = 30_000;

export interface Ways extends Disposable {
  /** "127.0.0.1:40321", one for each member. */
  readonly addresses: readonly string[];
  /** Resolves when any port forward ends, for example because its Pod was deleted. */
  readonly ended: Promise<void>;
}

/** Throws with kubectl's message if a member is unreachable. */
export async function forwardPorts(
  { kubectlFlags, signsIn }: Pick<Workplace, 'kubectlFlags' | 'signsIn'>,
  members: readonly string[],
  port: number = PORTS.client,
): Promise<Ways> {
  using started = new DisposableStack();
  const ends: Promise<void>[] = [];
  const opened: Promise<string>[] = [];
  for (const member of members) {
    const forward = ['port-forward', `pod/${member}`, '--address=127.0.0.1', `:${port}`];
    const child = spawn('kubectl', [...kubectlFlags, ...forward], {
      stdio: [signsIn && isatty(0) ? 'inherit' : 'ignore', 'pipe', 'pipe'],
    });
    started.defer(() => void child.kill());
    ends.push(new Promise((done) => child.once('close', done)));
    opened.push(whenOpen(child, member, signsIn));
    // Each kubectl signs in by itself, and a person can answer only one prompt at a time.
    if (signsIn) await opened.at(-1);
  }
  const addresses = await Promise.all(opened);
  return Object.assign(started.move(), { addresses, ended: Promise.race(ends) });
}

/** With `signsIn`, a prompt is shown and may take any time. */
function whenOpen(child: ChildProcess, member: string, signsIn: boolean): Promise<string> {
  return new Promise((resolve, reject) => {
    let said = '';
    const fail = (why: string): void => reject(new Error(`cannot connect to ${member}: ${why}`));
    const late = (): void => fail(`kubectl took more than ${FORWARD_MS} ms`);
    const timer = signsIn ? undefined : setTimeout(late, FORWARD_MS);
    const show = (text: Buffer): void => writeError(text.toString());
    const hear = (text: Buffer): void => {
      said += text.toString();
      const port = /^Forwarding from 127\.0\.0\.1:(\d+) ->/m.exec(said)?.[1];
      if (port === undefined) return;
      clearTimeout(timer);
      child.stderr?.off('data', show);
      resolve(`127.0.0.1:${port}`);
    };
    child.stdout?.on('data', hear);
    child.stderr?.on('data', hear);
    if (signsIn) child.stderr?.on('data', show);
    child.once('error', (error) => {
      clearTimeout(timer);
      fail(`kubectl cannot be started: ${error.message}`);
    });
    child.once('close', () => {
      clearTimeout(timer);
      fail(signsIn ? 'kubectl port-forward failed' : said.trim());
    });
  });
}
