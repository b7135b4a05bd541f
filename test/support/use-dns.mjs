// Makes a process use the DNS server in the query string: `node --import
// use-dns.mjs?127.0.0.1:5353`.

import { setServers } from 'node:dns';

setServers([new URL(import.meta.url).search.slice(1)]);
