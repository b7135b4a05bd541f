// The example of a program in CommonJS.

const { EtcdClient } = require('etcd-ts');

const client = new EtcdClient({ endpoints: [process.argv[2] ?? ''] });
client.kv.put('greeting', 'hello').then(() => client.close());
