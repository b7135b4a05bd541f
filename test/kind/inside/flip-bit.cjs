// Damages the given text in the tables of the member beside it. The image has no other tool for it.
const { openSync, readdirSync, readFileSync, writeSync } = require('node:fs');

process.chdir('/var/lib/etcd/member/rocks');
process.exitCode = 1;
for (const name of readdirSync('.', { recursive: true })) {
  if (!name.endsWith('.sst')) continue;
  const bytes = readFileSync(name);
  const at = bytes.indexOf(process.argv[2]);
  if (at < 0) continue;
  writeSync(openSync(name, 'r+'), Uint8Array.of(bytes[at] ^ 1), 0, 1, at);
  process.exitCode = 0;
}
