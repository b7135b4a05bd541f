// The scenario of TLS that is turned on and off under a running cluster (S22e).

import { until } from '../../support/until.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';
import { type Access, SteadyProgram } from '../steady-program.ts';
import { materialIn } from './tls.ts';

/** Each way rolls three Pods twice. */
const CHANGE_MS_MAX = 300_000;

const turned: Scenario = {
  id: 'S22e',
  title: 'plain text becomes TLS and plain text again, while a program writes and watches',
  isAlone: true,
  needs: ['operator'],
  play: async (stage) => {
    await stage.settle(3);
    const program = new SteadyProgram(() => accessTo(stage), true);
    await program.start();
    const port = { auto: true, reloadWithin: '5s' };
    await stage.patch({ tls: { client: port, peer: { auto: true } } });
    const on = await become(stage, 'client peer');
    await stage.patch({ tls: { client: { enabled: false }, peer: { enabled: false } } });
    const off = await become(stage, '');
    const told = await program.stop();
    await stage.patch({ tls: { client: null, peer: null } });
    await stage.ready(3);
    return `TLS on in ${on.toFixed(0)} s, off in ${off.toFixed(0)} s, ${told}`;
  },
};

/** Resolves with the seconds until members speak this alone. */
async function become(stage: Stage, encrypted: string): Promise<number> {
  const sinceMs = performance.now();
  let isSecure = encrypted === '';
  await until(
    `status.encrypted is "${encrypted}"`,
    async () => {
      const { status = {} } = stage.cluster();
      const { tls } = await accessTo(stage);
      if (isSecure !== (tls !== undefined)) stage.observer.probes.encrypt(tls);
      isSecure = tls !== undefined;
      return status.opened === undefined && (status.encrypted ?? []).join(' ') === encrypted;
    },
    CHANGE_MS_MAX,
  );
  await stage.ready(3, CHANGE_MS_MAX);
  return (performance.now() - sinceMs) / 1000;
}

/** As a program would be told by whoever rolls it out. */
async function accessTo(stage: Stage): Promise<Access> {
  // One that is being restarted has no address.
  const urls = stage.voters().flatMap((name) => stage.world.clientUrl(stage.member(name)) ?? []);
  if (stage.cluster().status?.encrypted?.includes('client') !== true) {
    return { urls, tls: undefined };
  }
  const secure = urls.map((url) => url.replace('http:', 'https:'));
  return { urls: secure, tls: await materialIn(stage, 'main-client-tls') };
}

export const ENCRYPTION_SCENARIOS: readonly Scenario[] = [turned];
