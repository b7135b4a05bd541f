// Goal: a node cannot change kernel settings of the machine. Method: its two scripts run in
// namespaces of their own, without a kubelet. A failure means that the suite could make a
// developer's machine reboot at a kernel oops.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { NODES_SCRIPTS } from './scripts.ts';

const PANIC = '/proc/sys/kernel/panic';

function inNamespaces(script: string) {
  const args = ['--mount', '--pid', '--fork', '--mount-proc', 'sh', '-ec', script];
  return spawnSync('unshare', args, { cwd: NODES_SCRIPTS, encoding: 'utf8' });
}

describe.skipIf(inNamespaces(`test -w ${PANIC}`).status !== 0)('kernel settings of a node', () => {
  it('are reported while they are those of the machine', () => {
    const { status, stderr } = inNamespaces('sh shared-sysctls.sh');
    expect(status).toBe(1);
    expect(stderr).toContain(PANIC);
  });

  it('are private copies once the node is set up', () => {
    const before = readFileSync(PANIC, 'utf8');
    const { stdout, stderr } = inNamespaces(`mount -t tmpfs tmpfs /run
      sh private-sysctls.sh /run/sysctls
      sh shared-sysctls.sh
      echo 4321 >/run/sysctls/kernel/panic
      cat ${PANIC}`);
    expect({ stdout, stderr }).toEqual({ stdout: '4321\n', stderr: '' });
    expect(readFileSync(PANIC, 'utf8')).toBe(before);
  });
});
