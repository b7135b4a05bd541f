// Keeps IP addresses out of TLS's server name indication. RFC 6066 forbids them there and Node.js
// throws for one, but the transport always sends the host and has no option against it.
import { isIP } from 'node:net';
import type { ChannelCredentials } from '@grpc/grpc-js';

/** The certificate is still checked against the address, which is the `host` of the options. */
export function withoutAddressInSni(credentials: ChannelCredentials): ChannelCredentials {
  const create = credentials._createSecureConnector.bind(credentials);
  credentials._createSecureConnector = (...args) => {
    const connector = create(...args);
    const options = (connector as { connectionOptions?: { servername?: string } })
      .connectionOptions;
    if (options !== undefined && isIP(options.servername ?? '') !== 0) options.servername = '';
    return connector;
  };
  return credentials;
}
