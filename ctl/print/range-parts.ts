// Prints the response to a get part by part. The output is that of the whole response.
import { flushOutput, type Piece, writeOut } from '../../lib/process/output.ts';
import { createKeyValue, type KeyValue } from '../../lib/proto/gen/kv.ts';
import { createRangeResponse, type RangeResponse } from '../../lib/proto/gen/rpc.ts';
import type { Display } from './display.ts';
import { jsonText } from './go-json.ts';
import { kvFields, kvJson } from './keys.ts';
import type { MessagePrinter } from './printer.ts';

export interface RangeParts {
  /** The response without its keys. */
  readonly summary: RangeResponse;
  /** Each returns at least one key. */
  readonly parts: readonly (() => readonly KeyValue[])[];
}

/** What comes before the keys, the form of a part, and what comes after them. */
type Layout = readonly [
  head: Piece,
  body: (kvs: readonly KeyValue[], isFirst: boolean) => Piece | readonly Piece[],
  tail: Piece,
];

export async function showParts(
  display: Display,
  printer: MessagePrinter<RangeResponse>,
  { summary, parts }: RangeParts,
): Promise<void> {
  if (parts.length === 0 || display.format === 'table') return display.show(printer, summary);
  const [head, body, tail] = layoutOf(display, printer, summary);
  writeOut(head);
  for (const [i, part] of parts.entries()) {
    writeOut(body(part(), i === 0));
    await flushOutput();
  }
  writeOut(tail);
}

function layoutOf(
  { format, isHex }: Display,
  printer: MessagePrinter<RangeResponse>,
  summary: RangeResponse,
): Layout {
  if (format === 'simple') return ['', (kvs) => printer.simple({ ...summary, kvs }, isHex), ''];
  if (format === 'fields') {
    // The last two lines are More and Count.
    const lines = printer.fields(summary, isHex);
    return [
      lines.slice(0, -2).join(''),
      (kvs) => kvs.flatMap((kv) => kvFields('', kv, isHex)).join(''),
      lines.slice(-2).join(''),
    ];
  }
  if (format === 'json') {
    // An empty pair marks the place of the keys.
    const text = jsonText(printer.json({ ...summary, kvs: [createKeyValue()] }, isHex));
    const [head, tail] = text.split('[{}]');
    return [
      `${head}[`,
      (kvs, isFirst) => (isFirst ? '' : ',') + kvs.map((kv) => jsonText(kvJson(kv))).join(),
      `]${tail}\n`,
    ];
  }
  return [
    printer.protobuf(createRangeResponse({ header: summary.header })),
    (kvs) => printer.protobuf(createRangeResponse({ kvs })),
    printer.protobuf({ ...summary, header: undefined }),
  ];
}
