// Serves /v2/stats: this member's request and peer message counters. /metrics supersedes them, but
// some programs still query them. etcd: server/etcdserver/api/v2stats.

import { formatDurationNs } from '../../../lib/base/duration.ts';
import { formatGoTime } from '../../../lib/base/go-time.ts';
import { goJsonString } from '../../../lib/base/json.ts';
import type { FollowerTraffic } from '../../v2/traffic.ts';
import { NOT_FOUND } from '../responses.ts';
import type { HttpRequest, HttpResponse } from '../types.ts';
import type { V2Ports } from './ports.ts';
import { messageResponse, notAllowed } from './responses.ts';

export const STATS_PATH = '/v2/stats';

/** What Go prints before the first message. */
const NO_MINIMUM = '9223372036854775808';

export class StatsRoute {
  readonly #ports: V2Ports;

  constructor(ports: V2Ports) {
    this.#ports = ports;
  }

  handle({ method, path }: HttpRequest): HttpResponse {
    const read = this.#reader(path.slice(STATS_PATH.length + 1));
    if (read === undefined) return NOT_FOUND;
    return method === 'GET' ? read() : notAllowed(['GET']);
  }

  #reader(name: string): (() => HttpResponse) | undefined {
    if (name === 'store') return () => plain(JSON.stringify(this.#store()));
    if (name === 'self') return () => plain(this.#self());
    return name === 'leader' ? () => this.#leader() : undefined;
  }

  #store(): Readonly<Record<string, number>> {
    const { store } = this.#ports;
    return store.stats.view(store.watcherCount);
  }

  #self(): string {
    const { traffic, cluster, memberId, nowNs } = this.#ports;
    const { isLeader, leader } = this.#ports.raftView();
    const name = cluster.members().find(({ id }) => id === memberId)?.name ?? '';
    const since = traffic.leaderSinceNs;
    const uptime = formatDurationNs(Number(nowNs() - since));
    return (
      `{"name":${goJsonString(name)},"id":"${memberId.toString(16)}",` +
      `"state":"${isLeader ? 'StateLeader' : 'StateFollower'}",` +
      `"startTime":"${formatGoTime(traffic.startNs)}",` +
      `"leaderInfo":{"leader":"${leader.toString(16)}","uptime":"${uptime}",` +
      `"startTime":"${formatGoTime(since)}"},` +
      `"recvAppendRequestCnt":${traffic.receivedCount},` +
      `"sendAppendRequestCnt":${traffic.sentCount}}`
    );
  }

  #leader(): HttpResponse {
    const { traffic, cluster, memberId } = this.#ports;
    if (!this.#ports.raftView().isLeader) return messageResponse(403, 'not current leader');
    const followers = cluster
      .members()
      .filter(({ id }) => id !== memberId)
      .map(({ id }) => `"${id.toString(16)}":${followerJson(traffic.followers.get(id))}`)
      .sort();
    return plain(`{"leader":"${memberId.toString(16)}","followers":{${followers.join(',')}}}`);
  }
}

function followerJson(traffic: FollowerTraffic | undefined): string {
  const { count = 0, lastMs = 0, sumMs = 0, squareSumMs = 0, minMs, maxMs = 0 } = traffic ?? {};
  const average = count === 0 ? 0 : sumMs / count;
  const variance = count === 0 ? 0 : squareSumMs / count - average * average;
  return (
    `{"latency":{"current":${lastMs},"average":${average},` +
    `"standardDeviation":${Math.sqrt(Math.max(0, variance))},` +
    `"minimum":${minMs ?? NO_MINIMUM},"maximum":${maxMs}},` +
    `"counts":{"fail":0,"success":${count}}}`
  );
}

function plain(json: string): HttpResponse {
  return { status: 200, headers: { 'Content-Type': 'application/json' }, body: json };
}
