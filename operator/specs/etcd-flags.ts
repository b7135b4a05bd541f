// Builds a member's command line, using only flags that etcd 3.5, 3.6 and 3.7 all support.
// initial-cluster and its state come from the environment (pod.ts).
import { RETIRED_FLAGS } from '../api/extra-args.ts';
import {
  clientUrl,
  clusterToken,
  DATA_MOUNT,
  type MemberPlace,
  PORTS,
  peerUrl,
  schemeOf,
} from '../api/names.ts';
import { OPTION_FLAGS } from '../api/option-flags.ts';
import { parseQuantity } from '../api/quantity.ts';
import { parseDuration } from '../api/time.ts';
import type { Surface } from '../api/tls.ts';
import type { ClusterContext } from './context.ts';
import { outsideUrl } from './member-service.ts';
import { tlsArgs } from './tls-files.ts';

/** A subdirectory, because the volume's root may hold lost+found, which etcd treats as damage. */
const DATA_DIRECTORY: string = `${DATA_MOUNT}/data`;

export function etcdArgs(context: ClusterContext, place: MemberPlace): readonly string[] {
  const outside = outsideUrl(context, place);
  // The internal name comes first: the operator uses it, and it needs no external DNS.
  const advertised = [clientUrl(place), ...(outside === undefined ? [] : [outside])];
  return [
    `--name=${place.member}`,
    `--data-dir=${DATA_DIRECTORY}`,
    `--listen-client-urls=${listenUrls(context, place, 'client')}`,
    `--listen-peer-urls=${listenUrls(context, place, 'peer')}`,
    // Probes and scrapers use this port, without certificates and apart from client load.
    `--listen-metrics-urls=http://0.0.0.0:${PORTS.metrics}`,
    `--advertise-client-urls=${advertised.join(',')}`,
    `--initial-advertise-peer-urls=${peerUrl(place)}`,
    `--initial-cluster-token=${context.token ?? clusterToken(context.namespace, context.name, context.uid)}`,
    ...tlsArgs(context),
    ...optionArgs(context),
  ];
}

function listenUrls({ opened }: ClusterContext, place: MemberPlace, surface: Surface): string {
  const schemes = opened.includes(surface) ? ['http', 'https'] : [schemeOf(place, surface)];
  return schemes.map((scheme) => `${scheme}://0.0.0.0:${PORTS[surface]}`).join(',');
}

function optionArgs({ spec: { options } }: ClusterContext): readonly string[] {
  const { extraArgs = [] } = options;
  const args = OPTION_FLAGS.flatMap(({ field, flag, unit }) => {
    const value = options[field];
    if (value === undefined) return [];
    if (unit === 'bytes') return `--${flag}=${parseQuantity(`${value}`)}`;
    return `--${flag}=${unit === 'milliseconds' ? parseDuration(`${value}`) : value}`;
  });
  const isRetired = (arg: string): boolean =>
    RETIRED_FLAGS.some((flag) => arg.split('=')[0] === `--${flag}`);
  return [...args, ...extraArgs.filter((arg) => !isRetired(arg))];
}
