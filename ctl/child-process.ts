// Runs a user's command for `lock` and `watch`, or etcdutl.

/** A command's exit code, or the reason it has none, worded as in Go. */
export type ChildEnd =
  | { readonly kind: 'exited'; readonly exitCode: number }
  | { readonly kind: 'failed'; readonly reason: string };

/**
 * Runs a command with our output and extra variables. It gets no stdin, which we may be reading.
 * With `standsIn`, the command replaces this process: it gets stdin, SIGINT and SIGTERM.
 */
export async function runChild(
  command: readonly string[],
  environment: Readonly<Record<string, string>>,
  { standsIn = false }: { readonly standsIn?: boolean } = {},
): Promise<ChildEnd> {
  const { spawn } = await import('node:child_process');
  return await new Promise((resolve) => {
    const [file = '', ...args] = command;
    const child = spawn(file, args, {
      stdio: [standsIn ? 'inherit' : 'ignore', 'inherit', 'inherit'],
      env: { ...process.env, ...environment },
    });
    const forwarded: readonly NodeJS.Signals[] = standsIn ? ['SIGINT', 'SIGTERM'] : [];
    for (const signal of forwarded) process.on(signal, () => child.kill(signal));
    child.once('error', (error) => {
      resolve({ kind: 'failed', reason: startFailure(file, error) });
    });
    child.once('close', (exitCode, signal) => {
      if (exitCode !== null) resolve({ kind: 'exited', exitCode });
      else resolve({ kind: 'failed', reason: `signal: ${signal ?? 'unknown'}` });
    });
  });
}

/** Go reports different errors for a failed PATH lookup and a missing path. */
function startFailure(file: string, error: Error): string {
  if (!('code' in error && error.code === 'ENOENT')) return error.message;
  return file.includes('/')
    ? `fork/exec ${file}: no such file or directory`
    : `exec: "${file}": executable file not found in $PATH`;
}
