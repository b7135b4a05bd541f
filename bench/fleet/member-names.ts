// Loaded into the operator with --import, in place of a cluster's DNS: the name of every Pod leads
// to the address in MEMBER_ADDRESS.
import dns, { type LookupOptions } from 'node:dns';

const address = process.env['MEMBER_ADDRESS'];
const { lookup } = dns.promises;

// The operator passes all its lookups to this function.
Object.assign(dns.promises, {
  lookup: (host: string, options: LookupOptions): Promise<unknown> =>
    lookup(address !== undefined && host.endsWith('.svc') ? address : host, options),
});
