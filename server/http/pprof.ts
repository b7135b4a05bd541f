// Converts V8's profiles to the format that `go tool pprof` reads.

import type { HeapProfiler, Profiler, Runtime } from 'node:inspector';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { type FunctionInput, Profile, type SampleInput, StringTable } from 'pprof-format';

/** How to read a call tree. A node's weight excludes that of its children. */
interface CallTree<Node> {
  readonly root: Node | undefined;
  readonly type: string;
  readonly unit: string;
  childrenOf(node: Node): readonly Node[];
  weightOf(node: Node): number;
}

export function cpuPprof(profile: Profiler.Profile, durationMs: number): Promise<Uint8Array> {
  const { nodes, samples = [], timeDeltas = [] } = profile;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const micros = new Map<number, number>();
  for (const [i, id] of samples.entries()) {
    micros.set(id, (micros.get(id) ?? 0) + (timeDeltas[i] ?? 0));
  }
  return encode<Profiler.ProfileNode>(durationMs, {
    root: nodes[0],
    type: 'cpu',
    unit: 'nanoseconds',
    childrenOf: ({ children = [] }) => children.flatMap((id) => byId.get(id) ?? []),
    weightOf: ({ id, callFrame }) =>
      callFrame.functionName === '(idle)' ? 0 : 1000 * (micros.get(id) ?? 0),
  });
}

export function heapPprof(
  { head }: HeapProfiler.SamplingHeapProfile,
  durationMs: number,
): Promise<Uint8Array> {
  return encode(durationMs, {
    root: head,
    type: 'inuse_space',
    unit: 'bytes',
    childrenOf: ({ children }) => children,
    weightOf: ({ selfSize }) => selfSize,
  });
}

function encode<Node extends { readonly callFrame: Runtime.CallFrame }>(
  durationMs: number,
  tree: CallTree<Node>,
): Promise<Uint8Array> {
  const stringTable = new StringTable();
  const functions = new Map<string, FunctionInput & { id: number; startLine: number }>();
  const sample: SampleInput[] = [];
  const visit = (node: Node, callers: readonly number[]): void => {
    const { functionName, url, lineNumber, columnNumber } = node.callFrame;
    const place = `${functionName} ${url} ${lineNumber} ${columnNumber}`;
    const called = functions.getOrInsertComputed(place, () => ({
      id: functions.size + 1,
      name: stringTable.dedup(functionName || `(anonymous:${lineNumber + 1})`),
      filename: stringTable.dedup(url),
      startLine: lineNumber + 1,
    }));
    const locationId = [called.id, ...callers];
    const weight = Math.round(tree.weightOf(node));
    if (weight > 0) sample.push({ locationId, value: [weight] });
    for (const child of tree.childrenOf(node)) visit(child, locationId);
  };
  if (tree.root !== undefined) for (const child of tree.childrenOf(tree.root)) visit(child, []);
  const type = { type: stringTable.dedup(tree.type), unit: stringTable.dedup(tree.unit) };
  const profile = new Profile({
    stringTable,
    sample,
    sampleType: [type],
    periodType: type,
    // Without this, pprof looks for a binary with the symbols.
    mapping: [{ id: 1, hasFunctions: true, hasFilenames: true, hasLineNumbers: true }],
    function: [...functions.values()],
    location: [...functions.values()].map(({ id, startLine }) => ({
      id,
      mappingId: 1,
      line: [{ functionId: id, line: startLine }],
    })),
    timeNanos: BigInt(Math.round(Date.now() - durationMs)) * 1_000_000n,
    durationNanos: Math.round(durationMs * 1e6),
  });
  return profile.encodeAsync().then(promisify(gzip));
}
