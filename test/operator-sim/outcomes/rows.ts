// The rows of the table of outcomes. README.md explains their words.

/** Circumstances. Those of one line exclude each other. */
const CIRCUMSTANCES = [
  ['1-member', '5-members'],
  ['zones', 'other-zone'],
  ['required'],
  ['small-nodes', 'full-spare'],
  ['unread', 'many-nodes'],
  ['down'],
  ['pod-quota'],
  ['scale-out', 'scale-in', 'upgrade', 'window'],
  ['short-peer'],
];
const SINGLES = CIRCUMSTANCES.flat();
const PAIRS = CIRCUMSTANCES.flatMap((words, index) =>
  product(words, CIRCUMSTANCES.slice(index + 1).flat()),
);

const VOLUMES = ['local', 'movable'];
const CLOSURES = ['cordon', 'taint'];
const SPARES = ['no-spare', 'spare'];
const EVENTS = ['quiet', 'roll', 'quota', 'short'];

/** Together these have every word of the first section. */
const SITUATIONS = [
  'local cordon one-node no-spare drained quiet',
  'local cordon one-node no-spare drained quota',
  'local taint one-node spare drained roll',
  'local cordon all-nodes spare drained quiet',
  'local cordon one-node spare deleted short',
  'local taint one-node no-spare closed quiet',
  'movable taint one-node spare closed quota',
  'movable cordon all-nodes no-spare drained quiet',
];
const UPGRADES = [
  'in-place',
  'in-place spare',
  'new-pool',
  'new-pool deleted',
  'surge',
  'surge deleted',
];

export const SECTIONS: Readonly<Record<string, readonly string[]>> = {
  'One maintenance': product(
    VOLUMES,
    CLOSURES,
    ['one-node', 'all-nodes'],
    SPARES,
    ['closed', 'drained', 'deleted'],
    EVENTS,
  ),
  'A node without room': product(['local no-room one-node'], SPARES, ['closed', 'drained'], EVENTS),
  'One circumstance': product(SITUATIONS, SINGLES),
  'Two circumstances': product(['local cordon one-node spare drained quiet'], PAIRS),
  'A roll with a scale-in': product(
    ['local'],
    CLOSURES,
    ['all-nodes spare closed', 'all-nodes spare drained', 'all-nodes no-spare closed', 'new-pool'],
    ['roll scale-in', 'roll scale-in unread', 'roll scale-in later', 'roll scale-in later unread'],
  ),
  'The same beside an unrelated taint': product(
    ['local no-room', 'local cordon unread'],
    ['second-node spare closed roll scale-in control-plane'],
  ),
  'The same beside a tainted voter': [
    'local cordon unread second-node spare closed roll scale-in first-tainted',
  ],
  'The same beside a full disk or database': product(VOLUMES, [
    'cordon all-nodes spare drained roll scale-in short-peer',
    'cordon all-nodes spare closed roll scale-in quota',
  ]),
  'A roll of one member': product(VOLUMES, CLOSURES, ['one-node spare closed roll 1-member']),
  'Nodes that come on demand': product(VOLUMES, CLOSURES, [
    'all-nodes no-spare deleted quiet autoscaler',
    'all-nodes no-spare deleted roll autoscaler',
  ]),
  'A brief maintenance': product(
    ['local taint one-node', 'local taint all-nodes'],
    ['spare drained quiet other-zone brief'],
  ),
  'Upgrades of all nodes': [
    ...product(VOLUMES, CLOSURES, UPGRADES),
    ...product(
      ['local cordon in-place', 'local cordon new-pool', 'local taint surge'],
      [...SINGLES.filter((word) => word !== 'down'), 'quota'],
    ),
  ],
};

function product(...axes: readonly (readonly string[])[]): readonly string[] {
  return axes.reduce((rows, axis) => rows.flatMap((row) => axis.map((word) => `${row} ${word}`)));
}
