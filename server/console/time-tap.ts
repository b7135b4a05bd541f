// Turns the traffic of calls into time of the main thread. The store's work is measured. That of a
// message is estimated, since reading the clock around each would cost a small request too much.

import type { GrpcCall, MessageTap } from '../rpc/grpc/types.ts';
import { BYTES_PER_US, GATEWAY_FACTOR, RECEIVED_US, SENT_US } from './limits.ts';

export interface Load {
  requests: number;
  receivedBytes: number;
  sentBytes: number;
  timeUs: number;
}

export const NO_LOAD: Readonly<Load> = { requests: 0, receivedBytes: 0, sentBytes: 0, timeUs: 0 };

export function timeTap(
  add: (call: GrpcCall, field: keyof Load, amount: number) => void,
): Required<MessageTap> {
  return {
    onReceived: (call, sizeBytes) => {
      add(call, 'requests', 1);
      add(call, 'receivedBytes', sizeBytes);
      add(call, 'timeUs', estimateUs(call, RECEIVED_US, sizeBytes));
    },
    onSent: (call, sizeBytes) => {
      add(call, 'sentBytes', sizeBytes);
      add(call, 'timeUs', estimateUs(call, SENT_US, sizeBytes));
    },
    onWork: (call, tookMs) => add(call, 'timeUs', 1000 * tookMs),
  };
}

function estimateUs({ peer }: GrpcCall, fixedUs: number, sizeBytes: number): number {
  return (fixedUs + sizeBytes / BYTES_PER_US) * (peer.isGateway ? GATEWAY_FACTOR : 1);
}

/** In whole microseconds, for the wire. */
export function rounded<Sums extends Load>(sums: Sums): Sums {
  return { ...sums, timeUs: Math.ceil(sums.timeUs) };
}
