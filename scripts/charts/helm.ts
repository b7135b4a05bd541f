// Runs Helm without a cluster: the one that HELM names, else the one that fetch-helm.sh finds.
import { execFileSync } from 'node:child_process';

const OUTPUT_BYTES_MAX = 64_000_000;

let program: string | undefined = process.env['HELM'];

/** Returns what Helm prints. The error of a failure has Helm's message. */
export function helm(args: readonly string[], values: object): string {
  program ??= execFileSync('scripts/charts/fetch-helm.sh', { encoding: 'utf8' }).trim();
  return execFileSync(program, [...args, '--values=-'], {
    input: JSON.stringify(values),
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: OUTPUT_BYTES_MAX,
  });
}
