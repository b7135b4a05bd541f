// Builds the client Service, which selects only ready voters. Learners refuse most requests, and a
// member is labelled a voter only after the cluster ID is known, so nothing is written to a cluster
// that might still be started over.
import type { Service, ServicePort } from '../api/kube-objects.ts';
import { clusterLabels, voterSelector } from '../api/labels.ts';
import { clientServiceName, PORTS } from '../api/names.ts';
import { withAppliedHash } from './applied-hash.ts';
import { type ClusterContext, ownerOf } from './context.ts';
import { familiesOf, fromOutside } from './service-fields.ts';

export function buildClientService(context: ClusterContext): Service {
  const { service } = context.spec;
  const { annotations = {}, labels, trafficDistribution } = service;
  return withAppliedHash({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: clientServiceName(context.name),
      namespace: context.namespace,
      labels: { ...labels, ...clusterLabels(context.name, 'client') },
      ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
      ownerReferences: ownerOf(context),
    },
    spec: {
      type: service.type,
      selector: voterSelector(context.name),
      ports: portsOf(context),
      ...familiesOf(context),
      ...fromOutside(service),
      ...(trafficDistribution && { trafficDistribution }),
    },
  });
}

function portsOf({ spec: { service } }: ClusterContext): readonly ServicePort[] {
  const { nodePort, ports = [] } = service;
  const client = { name: 'client', port: PORTS.client, targetPort: 'client', protocol: 'TCP' };
  const extra = ports.map((port) => ({ targetPort: port.port, protocol: 'TCP', ...port }));
  return [{ ...client, ...(nodePort === undefined ? {} : { nodePort }) }, ...extra];
}
