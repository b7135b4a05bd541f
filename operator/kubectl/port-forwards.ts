// Reaches members from outside Kubernetes with one `kubectl port-forward` each, which supports
// every kind of credentials and proxy. They end with the command that needs them.
import { type ChildProcess, spawn } from 'node:child_process';
import { PORTS } from '../api/names.ts';
import { FORWARD_MS } from './limits.ts';

export interface Ways {
  /** "127.0.0.1:40321", one for each member. */
  readonly addresses: readonly string[];
  readonly close: () => void;
  /** Resolves when any port forward ends, for example because its Pod was deleted. */
  readonly ended: Promise<void>;
}

/** Throws with kubectl's message if a member is unreachable. */
export async function forwardPorts(
  kubectlFlags: readonly string[],
  members: readonly string[],
  port: number = PORTS.client,
): Promise<Ways> {
  const started: ChildProcess[] = [];
  const close = (): void => {
    for (const child of started) child.kill();
  };
  try {
    const opened = members.map((member) => {
      const forward = ['port-forward', `pod/${member}`, '--address=127.0.0.1', `:${port}`];
      const child = spawn('kubectl', [...kubectlFlags, ...forward], {
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      started.push(child);
      return whenOpen(child, member);
    });
    const ends = started.map((child) => new Promise<void>((done) => child.once('close', done)));
    return { addresses: await Promise.all(opened), close, ended: Promise.race(ends) };
  } catch (error) {
    close();
    throw error;
  }
}

function whenOpen(child: ChildProcess, member: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let said = '';
    const fail = (why: string): void => reject(new Error(`cannot connect to ${member}: ${why}`));
    const timer = setTimeout(() => fail(`kubectl took more than ${FORWARD_MS} ms`), FORWARD_MS);
    const hear = (text: Buffer): void => {
      said += text.toString();
      const port = /^Forwarding from 127\.0\.0\.1:(\d+) ->/m.exec(said)?.[1];
      if (port === undefined) return;
      clearTimeout(timer);
      resolve(`127.0.0.1:${port}`);
    };
    child.stdout?.on('data', hear);
    child.stderr?.on('data', hear);
    child.once('error', (error) => {
      clearTimeout(timer);
      fail(`kubectl cannot be started: ${error.message}`);
    });
    child.once('close', () => {
      clearTimeout(timer);
      fail(said.trim());
    });
  });
}
