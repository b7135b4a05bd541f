// Compares the member list and the operator's own URLs with the flags of each Pod.
import { encryptionOf, type Surface } from '../../operator/api/tls.ts';
import { memberOf, Violation } from './etcd-model.ts';
import type { World } from './world.ts';

/** Whether a member that runs takes such calls. */
export function takes({ api }: World, name: string, port: Surface, scheme: string): boolean {
  const args = api.pods.get(name)?.spec.containers[0]?.args ?? [];
  const urls = args.find((arg) => arg.startsWith(`--listen-${port}-urls=`)) ?? '';
  return urls
    .slice(urls.indexOf('=') + 1)
    .split(',')
    .some((url) => url.startsWith(`${scheme}:`));
}

export function checkCalls(world: World): void {
  const { api, etcd } = world;
  for (const entry of etcd.list) {
    const name = memberOf(entry) ?? '';
    if (!etcd.processes.has(name)) continue;
    for (const url of entry.peerUrls) {
      if (takes(world, name, 'peer', new URL(url).protocol.slice(0, -1))) continue;
      throw new Violation(`${name} is listed with ${url} and does not take that`);
    }
    const scheme = api.cluster && encryptionOf(api.cluster).includes('client') ? 'https' : 'http';
    if (!takes(world, name, 'client', scheme)) throw new Violation(`${name} has no ${scheme}`);
  }
}
