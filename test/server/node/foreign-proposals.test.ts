// Goal: nothing that no member could apply gets into the log by way of another member's proposal,
// whatever bytes it is. Method: a leader is handed proposals as the peer port hands them over. A
// failure means that one request ends every member, and ends it again at each start.
import { expect, it } from 'vitest';
import { EMPTY_BYTES, utf8Bytes } from '../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { createMessage, encodeConfChange } from '../../../lib/proto/gen/raft.ts';
import {
  createInternalRaftRequest,
  encodeInternalRaftRequest,
  type InternalRaftRequest,
} from '../../../lib/proto/gen/raft-internal.ts';
import { memberContext, newMember } from '../../../server/cluster/member.ts';
import { MembershipStore } from '../../../server/cluster/membership-store.ts';
import { createRaftMembership } from '../../../server/member/components/raft-membership.ts';
import {
  FOREIGN_COMMANDS_MAX,
  ForeignProposals,
} from '../../../server/node/propose/foreign-proposals.ts';
import { EntryType, MessageType } from '../../../server/raft/types.ts';
import { V2Store } from '../../../server/v2/store.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { putOf } from '../../support/apply-harness.ts';
import { NodeWorld } from '../../support/node-harness.ts';

const GARBAGE = Uint8Array.of(255, 255, 255);

function change(type: number, context: Uint8Array): Uint8Array {
  return encodeConfChange({ id: 1n, type, nodeId: 7n, context });
}

function request(fields: Partial<InternalRaftRequest>): Uint8Array {
  return encodeInternalRaftRequest({ ...createInternalRaftRequest(), ...fields });
}

const about = (id: bigint): Uint8Array => memberContext(newMember(id, ['http://x:1'], false));
const { confChange, normal } = EntryType;

it.each([
  [confChange, 'bytes that are no change', GARBAGE],
  [confChange, 'nothing', EMPTY_BYTES],
  [confChange, 'a context that is no JSON', change(0, utf8Bytes('nope'))],
  [confChange, 'a context about another member', change(0, about(8n))],
  [confChange, 'an unknown kind of change', change(9, about(7n))],
  [normal, 'bytes that are no request', GARBAGE],
  [normal, 'no request', request({ header: { id: 1n, username: '', authRevision: 0 } })],
  [normal, 'a field of a later version', Uint8Array.of(0xc2, 0xbb, 0x01, 1, 0)],
  [normal, 'a cluster version that is none', request({ clusterVersionSet: { ver: 'xyz' } })],
  [
    normal,
    'attributes without any',
    request({ clusterMemberAttrSet: { memberId: 7n, memberAttributes: undefined } }),
  ],
])('of type %i with %s are refused', (type, _what, data) => {
  const world = new NodeWorld();
  const membership = new MembershipStore(new SimBackend(), {
    clusterId: 1n,
    localId: 1n,
    logger: SILENT_LOGGER,
  });
  const port = createRaftMembership(membership, new V2Store(() => 0n), SILENT_LOGGER, {
    onChanged: () => undefined,
    onLowered: () => undefined,
  });
  const entry = { type, term: 0, index: 0, data };
  const { applier } = world.node;
  const foreign = new ForeignProposals({ membership: port, applier, logger: SILENT_LOGGER });
  expect(foreign.problemOf(entry)).toEqual(expect.any(String));
});

it('one that is proposed and applied is read once, however many never come back', () => {
  const { applier } = new NodeWorld().node;
  const membership = { confChangeProblem: () => undefined, commandProblem: () => undefined };
  const foreign = new ForeignProposals({ membership, applier, logger: SILENT_LOGGER });
  const propose = (): Uint8Array => {
    const data = request({ put: putOf('a', '1') });
    expect(foreign.problemOf({ type: normal, term: 0, index: 0, data })).toBeUndefined();
    return data;
  };
  const data = propose();
  expect(foreign.keptCount).toBe(1);
  expect(foreign.take(data)).toMatchObject({ kind: 'put' });
  expect(foreign.keptCount).toBe(0);
  for (let count = 0; count <= FOREIGN_COMMANDS_MAX; count++) propose();
  expect(foreign.keptCount).toBe(1);
});

it('what comes with them passes', () => {
  const world = new NodeWorld().start();
  const { length } = world.log.entries;
  const good = request({ put: putOf('a', '1') });
  const entries = [GARBAGE, good, GARBAGE].map((data) => ({
    type: normal,
    term: 0,
    index: 0,
    data,
  }));
  const bad = [{ type: confChange, term: 0, index: 0, data: GARBAGE }];
  const from = { type: MessageType.prop, from: 2n, to: 1n };
  expect(world.node.step(createMessage({ ...from, entries: bad }))).toEqual({
    kind: 'ignored',
    reason: 'malformed',
  });
  world.node.step(createMessage({ ...from, entries }));
  world.time.settle();
  expect(world.log.entries.slice(length).map(({ data }) => data)).toEqual([good]);
});
