// Goal: the commands of docs/azure.md work as printed. Method: a shell runs them against Azurite,
// with TEST_AZURE=azurite. Only the program's path and the endpoints are replaced.

import { expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { block } from '../docs/blocks.ts';
import { CONTAINER, startAzurite } from '../support/azurite.ts';
import { mustRun } from '../support/run.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';

it.runIf(process.env['TEST_AZURE'] === 'azurite')('saves, lists and restores', async () => {
  const [azurite, member] = [await startAzurite(), await ServerProcess.start()];
  const [backup, utl] = [await Tool.make('etcd-ts-backup'), await Tool.make('etcdutl')];
  onTestFinished(async () => {
    await Promise.all([azurite.stop(), member.remove()]);
    for (const tool of [backup, utl]) tool.remove();
  });
  await using client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  const { header } = await client.kv.put('k', 'v');
  const { account, endpoint, caFile } = azurite.options;
  const follow = (words: string) => {
    const script = block('docs/azure.md', words)
      .text.replaceAll('/opt/etcd-ts/bin/etcd-ts-backup', backup.commandLine)
      .replace('save monday.db', `$& --endpoints=${member.endpoint}`)
      .replaceAll(
        'azblob://backups/etcd',
        `azblob://${CONTAINER}/etcd --azure-endpoint=${endpoint} --azure-ca-file=${caFile}`,
      );
    const env = { ...process.env, ...azurite.credentials, AZURE_STORAGE_ACCOUNT: account };
    return mustRun('bash', ['-ec', script], { cwd: utl.directory, env });
  };
  expect((await follow('save monday')).trim().split('\n').at(-1)).toContain('monday.db');
  await follow('restore monday');
  const { stdout } = await utl.run(['hashkv', 'restored/data', '-w', 'json']);
  expect(JSON.parse(stdout).hashRevision).toBeGreaterThanOrEqual(header.revision);
});
