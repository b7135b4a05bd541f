// Goal: the server's V8 flags have their effect on this Node.js. Method: a process that sets them,
// and asks V8. A failure means a member that is slower and takes more memory.
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

function outputOf(program) {
  const args = ['--allow-natives-syntax', '--max-semi-space-size=1', '-e', program];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  return stdout + stderr;
}

it.each([
  ['setCollectorFlag({ limitBytes: Infinity })', 'true'],
  ['', 'false'],
])('after "%s" and a burst of lasting objects, a new one is young: %s', (call, isYoung) => {
  const program = `
    import { setCollectorFlag } from './server/cli/collector-flag.ts';
    ${call};
    const make = (id) => ({ id });
    const kept = Array.from({ length: 1_000_000 }, (_, id) => make(id));
    process.stdout.write(String(eval('%InYoungGeneration(make(kept.length))')));`;
  expect(outputOf(program)).toBe(isYoung);
});

it('has compiler flags for this V8, which knows them all', () => {
  const program = `
    import { cachedDataVersionTag } from 'node:v8';
    import { setCompilerFlags } from './server/cli/compiler-flags.ts';
    const before = cachedDataVersionTag();
    setCompilerFlags();
    process.stdout.write(cachedDataVersionTag() === before ? 'same' : 'changed');`;
  expect(outputOf(program)).toBe('changed');
});
