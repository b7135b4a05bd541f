// Dispatches the proxy subcommands of `etcd`, loading only the requested one.
import { runCommand } from './command.ts';

/** Runs `etcd gateway ...` or `etcd grpc-proxy ...`; `args` begin with that word. */
export async function runProxy(args: readonly string[]): Promise<void> {
  if (args[0] === 'gateway') {
    const { GATEWAY } = await import('./gateway-command.ts');
    await runCommand(GATEWAY, args);
    return;
  }
  const { GRPC_PROXY } = await import('./grpc-proxy-command.ts');
  await runCommand(GRPC_PROXY, args);
}
