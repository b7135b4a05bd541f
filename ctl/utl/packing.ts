// Recognizes a snapshot that is packed in a way that the tools do not read, such as the zip files
// of k3s and Rancher, and words the command that unpacks it.

interface Packing {
  readonly name: string;
  readonly magic: string;
  readonly offset?: number;
  readonly command: string;
}

const PACKINGS: readonly Packing[] = [
  { name: 'zip', magic: 'PK\x03\x04', command: 'unzip FILE' },
  { name: 'zstd', magic: '\x28\xb5\x2f\xfd', command: 'zstd -dc FILE > snapshot.db' },
  { name: 'xz', magic: '\xfd7zXZ\0', command: 'xz -dc FILE > snapshot.db' },
  { name: 'bzip2', magic: 'BZh', command: 'bzip2 -dc FILE > snapshot.db' },
  { name: 'lz4', magic: '\x04\x22\x4d\x18', command: 'lz4 -dc FILE > snapshot.db' },
  { name: '7-Zip', magic: '7z\xbc\xaf\x27\x1c', command: '7z x FILE' },
  // One layer of gzip is read, so this is a second.
  { name: 'gzip', magic: '\x1f\x8b\x08', command: 'gzip -dc FILE > snapshot.db' },
  { name: 'tar', magic: 'ustar', offset: 257, command: 'tar -xf FILE' },
];

/** How much of a file's beginning `packingAdvice` needs. */
export const PACKING_HEAD_BYTES = 512;

/** Undefined for anything else. The file may be a temporary one, so it is not named. */
export function packingAdvice(head: Uint8Array): string | undefined {
  const text = Buffer.from(head).toString('latin1');
  const found = PACKINGS.find(({ magic, offset = 0 }) => text.startsWith(magic, offset));
  if (found === undefined) return undefined;
  return `the file is packed with ${found.name}; unpack it with "${found.command}", and use the snapshot in it`;
}
