// Goal: the calls of one request are seen as one trace, from the application to the member. Method:
// a member that is told to trace, and collectors made here for both ways of sending. A failure
// means that people look for a slow request in the wrong place. What arrives is looked through as
// bytes: names and ids stand in them as they are.
import { once } from 'node:events';
import { createServer, type Server as HttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { Client, credentials, Metadata, Server, ServerCredentials } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { ServerProcess } from '../../support/server-process.ts';

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const CALLER = '00f067aa0ba902b7';
const OTHER_TRACE = '11112222333344445555666677778888';

interface Collector {
  readonly address: string;
  /** Requests as they came. */
  readonly received: Buffer[];
  close(): void;
}

const open: { close(): void }[] = [];

afterEach(() => {
  for (const collector of open.splice(0)) collector.close();
});

async function httpCollector(): Promise<Collector> {
  const received: Buffer[] = [];
  const server: HttpServer = createServer(async (request, response) => {
    const body = await buffer(request);
    if (request.url === '/v1/traces') received.push(body);
    response.writeHead(200, { 'content-type': 'application/x-protobuf' }).end();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const collector = {
    address: `http://127.0.0.1:${port}`,
    received,
    close: () => server.close(),
  };
  open.push(collector);
  return collector;
}

async function grpcCollector(): Promise<Collector> {
  const received: Buffer[] = [];
  const server = new Server();
  const same = (bytes: Buffer): Buffer => bytes;
  const path = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';
  const definition = {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: same,
    requestDeserialize: same,
    responseSerialize: same,
    responseDeserialize: same,
  };
  server.addService(
    { export: definition },
    {
      export: (call: { request: Buffer }, answer: (error: null, reply: Buffer) => void) => {
        received.push(call.request);
        answer(null, Buffer.alloc(0));
      },
    },
  );
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) => {
      if (error === null) resolve(bound);
      else reject(error);
    });
  });
  const collector = {
    address: `127.0.0.1:${port}`,
    received,
    close: () => server.forceShutdown(),
  };
  open.push(collector);
  return collector;
}

/** Reads a key; the sampling flag of the caller stands at the end of `traceparent`. */
async function read(endpoint: string, traceparent: string | undefined): Promise<void> {
  const client = new Client(endpoint, credentials.createInsecure());
  const metadata = new Metadata();
  if (traceparent !== undefined) metadata.set('traceparent', traceparent);
  const same = (bytes: Buffer): Buffer => bytes;
  const request = Buffer.from([0x0a, 1, 0x61]);
  await new Promise<void>((resolve, reject) => {
    client.makeUnaryRequest(
      '/etcdserverpb.KV/Range',
      same,
      same,
      request,
      metadata,
      (error: Error | null) => (error === null ? resolve() : reject(error)),
    );
  });
  client.close();
}

describe('a member that traces', () => {
  it.each([
    ['HTTP', httpCollector],
    ['gRPC', grpcCollector],
  ])('tells a collector by OTLP over %s of calls whose caller does', async (_, collect) => {
    const collector = await collect();
    const member = await ServerProcess.start([
      '--enable-distributed-tracing',
      `--distributed-tracing-address=${collector.address}`,
      '--distributed-tracing-service-name=shop-etcd',
      '--distributed-tracing-instance-id=infra0',
    ]);
    try {
      await read(member.endpoint, `00-${TRACE}-${CALLER}-01`);
      await read(member.endpoint, `00-${OTHER_TRACE}-${CALLER}-00`);
      await read(member.endpoint, undefined);
      // What is left is sent at the end.
      await member.kill('SIGTERM');
    } finally {
      await member.remove();
    }
    const bytes = Buffer.concat(collector.received);
    const count = (part: Buffer | string): number => {
      let found = 0;
      for (let at = bytes.indexOf(part); at >= 0; at = bytes.indexOf(part, at + 1)) found++;
      return found;
    };
    expect(count(Buffer.from(TRACE, 'hex'))).toBe(1);
    expect(count(Buffer.from(CALLER, 'hex'))).toBe(1);
    expect(count('etcdserverpb.KV/Range')).toBe(1);
    expect([count('shop-etcd'), count('infra0')]).toEqual([1, 1]);
  });

  it.each([
    ['1', 2],
    ['0.5', 1],
  ])(
    'with OTEL_BSP_MAX_EXPORT_BATCH_SIZE=%s sends two spans in %i requests',
    async (size, count) => {
      const collector = await httpCollector();
      const member = await ServerProcess.prepare([
        '--enable-distributed-tracing',
        `--distributed-tracing-address=${collector.address}`,
      ]);
      try {
        await member.restart({
          OTEL_BSP_MAX_EXPORT_BATCH_SIZE: size,
          OTEL_BSP_SCHEDULE_DELAY: '3600000',
        });
        for (const trace of [TRACE, OTHER_TRACE])
          await read(member.endpoint, `00-${trace}-${CALLER}-01`);
        await member.kill('SIGTERM');
      } finally {
        await member.remove();
      }
      expect(collector.received).toHaveLength(count);
    },
  );

  it.each([
    [{}, true],
    [{ OTEL_ATTRIBUTE_COUNT_LIMIT: '1' }, false],
    [{ OTEL_ATTRIBUTE_COUNT_LIMIT: '1', OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT: '9' }, true],
    [{ OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT: '4' }, false],
  ])("with %j sends the caller's address: %s", async (env, isSent) => {
    const collector = await httpCollector();
    const member = await ServerProcess.prepare([
      '--enable-distributed-tracing',
      `--distributed-tracing-address=${collector.address}`,
    ]);
    try {
      await member.restart(env);
      await read(member.endpoint, `00-${TRACE}-${CALLER}-01`);
      await member.kill('SIGTERM');
    } finally {
      await member.remove();
    }
    const bytes = Buffer.concat(collector.received);
    expect([bytes.includes('KV/Range'), bytes.includes('127.0.0.1')]).toEqual([true, isSent]);
  });

  it('stops in time without a collector', async () => {
    const member = await ServerProcess.start([
      '--enable-distributed-tracing',
      '--distributed-tracing-address=127.0.0.1:1',
      '--distributed-tracing-sampling-rate=1000000',
    ]);
    try {
      await read(member.endpoint, undefined);
      await member.kill('SIGTERM');
      expect(member.output).toContain('closed etcd server');
    } finally {
      await member.remove();
    }
  });
});
