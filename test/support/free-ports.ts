// Free ports for programs that a test starts later. No other test gets them until this process
// ends.
import { claimPort } from '../../server/testing/port-claim.ts';

export async function freePort(): Promise<number> {
  return (await claimPort()).port;
}

export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort));
}
