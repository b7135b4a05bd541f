// Splits a PEM file into its blocks. OpenSSL skips a block that it does not recognize as one, or
// stops there, and reports neither.

export interface PemBlock {
  /** Such as "CERTIFICATE". */
  readonly label: string;
  /** With both marker lines. */
  readonly text: string;
}

/** `cat` joins files that lack their last line feed. Only encrypted keys have dashes inside. */
const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----[^-]*(?:-(?!-)[^-]*)*-----END \1-----/g;
/** An old key that is commented out. */
const COMMENTED_MARKER = /^#+ ?-----(?:BEGIN|END) [A-Z0-9 ]*KEY-----/gm;
const MARKER = /-----BEGIN|-----END/;
/** The identifier of an attribute of a name in DER, and dashes in UTF-16. */
const OTHER_ENCODINGS = ['\x06\x03U', '-\0-\0'];

/** Empty if the text is not PEM. Throws if it has a block that would be lost. Comments are fine. */
export function pemBlocks(file: string): readonly PemBlock[] {
  const text = file.replace(COMMENTED_MARKER, '');
  const blocks: PemBlock[] = [];
  let end = 0;
  for (const { 0: block, 1: label = '', index } of text.matchAll(BLOCK)) {
    const before = text.slice(end, index);
    checkGap(before, blocks.length);
    if (before.slice(before.lastIndexOf('\n') + 1).trim() !== '') {
      throw new Error(`PEM block number ${blocks.length + 1} does not begin its line`);
    }
    blocks.push({ label, text: block });
    end = index + block.length;
  }
  if (blocks.length > 0) checkGap(text.slice(end), blocks.length);
  return blocks;
}

/** Throws if there is more than one key, since only the first would be used. */
export function checkOnePrivateKey(blocks: readonly PemBlock[]): void {
  const keys = blocks.filter(({ label }) => label.endsWith('PRIVATE KEY'));
  const { size } = new Set(keys.map(({ text }) => text.replace(/\s/g, '')));
  if (size > 1) throw new Error(`the file has ${size} private keys: keep only the one to use`);
}

function checkGap(gap: string, countBefore: number): void {
  if (MARKER.test(gap)) throw new Error(`PEM block number ${countBefore + 1} is cut off`);
  if (OTHER_ENCODINGS.some((sign) => gap.includes(sign))) {
    throw new Error('the file mixes PEM with DER or UTF-16: convert each part to PEM in UTF-8');
  }
}
