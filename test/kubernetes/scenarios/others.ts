// The scenarios in which others write to the same namespace (S20), and in which the API server
// refuses what the operator is asked for (S21).
import { listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const CLIENT = 'main-client';
/**
 * As kubectl would write: by default the suite's writes count as the operator's, whose client it
 * uses.
 */
const BY_OTHERS = 'fieldManager=kubectl-edit';

const nameTaken: Scenario = {
  id: 'S20a',
  title: 'a Service of another application has a name the cluster needs: it stays as it is',
  needs: ['operator'],
  play: async (stage) => {
    const { kube } = stage.world;
    const path = `${stage.core}/services`;
    const theirs = await kube.create(`${path}?${BY_OTHERS}`, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: CLIENT },
      spec: { selector: { app: 'web' }, ports: [{ name: 'http', port: 80 }] },
    });
    await stage.startOperator();
    await stage.create({ replicas: 1 });
    await stage.within(60_000, 'it serves', () => stage.condition('Available')?.status === 'True');
    await stage.says('Applied', { status: 'False', reason: 'NameTaken' });
    await stage.says('Ready', { status: 'False', reason: 'NameTaken' });
    const found = await kube.get(`${path}/${CLIENT}`);
    if (JSON.stringify(found) !== JSON.stringify(theirs)) throw new Error('it was changed');
    await stage.event('NameTaken');
    await kube.delete(`${path}/${CLIENT}`);
    const took = await stage.ready(1, 120_000);
    stage.writer.start();
    await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
    return `Ready ${took.toFixed(1)} s after the name was free`;
  },
};

const edited: Scenario = {
  id: 'S20b',
  title: 'what others add to a Service stays, and what they change comes back',
  needs: ['operator'],
  play: async (stage) => {
    await stage.settle(1);
    const { kube } = stage.world;
    const path = `${stage.core}/services/${CLIENT}`;
    const ports = listAt(recordAt(await kube.get(path), 'spec'), 'ports');
    const edit = `${path}?${BY_OTHERS}`;
    await kube.patch(edit, { spec: { ports: [...ports, { name: 'mine', port: 9999 }] } });
    const selector = { 'etcd-ts.io/role': 'nobody', tier: 'gold' };
    await kube.patch(edit, { spec: { selector, type: 'NodePort' } });
    await until('it selects voters again', async () => {
      const spec = recordAt(await kube.get(path), 'spec');
      const selected = recordAt(spec, 'selector');
      const isSo =
        spec['type'] === 'ClusterIP' &&
        selected['etcd-ts.io/role'] === 'voter' &&
        selected['tier'] === undefined;
      if (!isSo) throw new Error(JSON.stringify(spec));
      return true;
    });
    const names = listAt(recordAt(await kube.get(path), 'spec'), 'ports').map(({ name }) => name);
    if (!names.includes('mine')) throw new Error(`the added port is gone: ${names}`);
    await until('that has its event', async () => {
      const told = (await stage.events()).filter(({ reason }) => reason === 'ObjectRestored');
      return told.some(({ message }) => message.includes('kubectl-edit')) || undefined;
    });
    await stage.ready(1);
    return '';
  },
};

const unlabelled: Scenario = {
  id: 'S20c',
  title: 'a Pod and a volume that lost their labels are known all the same',
  needs: ['operator'],
  play: async (stage) => {
    await stage.settle(1);
    const { kube } = stage.world;
    const [name = ''] = stage.voters();
    const marks = ['cluster', 'cluster-uid', 'member', 'role'].map((key) => `etcd-ts.io/${key}`);
    const labels = Object.fromEntries(marks.map((mark) => [mark, null]));
    const life = stage.life(name);
    // The observer knows volumes by their label: for it this one is gone for a while.
    stage.take(name);
    const paths = [`pods/${name}`, `persistentvolumeclaims/data-${name}`];
    for (const path of paths) await kube.patch(`${stage.core}/${path}`, { metadata: { labels } });
    for (const path of paths) {
      await until(`${path} has its labels`, async () => {
        const metadata = recordAt(await kube.get(`${stage.core}/${path}`), 'metadata');
        return textAt(recordAt(metadata, 'labels'), 'etcd-ts.io/cluster') === 'main' || undefined;
      });
    }
    await stage.ready(1);
    stage.giveBack(name);
    if (stage.life(name) !== life) throw new Error('the Pod is another one');
    return '';
  },
};

const refusedPod: Scenario = {
  id: 'S21',
  title: 'a specification that the API server refuses is told before any Pod is deleted',
  isAlone: true,
  needs: ['operator'],
  play: async (stage) => {
    await stage.settle(3);
    const lives = (): string =>
      stage
        .voters()
        .map((name) => stage.life(name))
        .join();
    const before = lives();
    await stage.patch({ pod: { priorityClassName: 'no-such-class' } });
    await stage.says('Progressing', { status: 'False', reason: 'PodRefused' });
    const { message = '' } = stage.condition('Progressing') ?? {};
    if (!message.includes('no-such-class')) throw new Error(`the condition says: ${message}`);
    await stage.stays(10_000, 'no Pod is another one', () => lives() === before);
    await stage.patch({ pod: { priorityClassName: null, labels: { mine: 'yes' } } });
    await rolledWith(stage, 'mine');
    await stage.ready(3, 150_000);
    return message;
  },
};

async function rolledWith(stage: Stage, label: string): Promise<void> {
  await until(
    `all Pods have the label ${label}`,
    async () => {
      const pods = await stage.world.kube.list(`${stage.core}/pods`);
      const has = pods.map((pod) => label in recordAt(pod, 'metadata', 'labels'));
      return (has.length === 3 && has.every((each) => each)) || undefined;
    },
    150_000,
  );
}

export const OTHERS_SCENARIOS: readonly Scenario[] = [nameTaken, edited, unlabelled, refusedPod];
