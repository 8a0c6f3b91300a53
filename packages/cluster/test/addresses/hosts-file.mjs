/**
 * The ledger, for members with host names. The thread that imports it resolves names by the JSON file in
 * `QUORATE_TEST_HOSTS`, and never asks a DNS server. A name that the file lacks is not found.
 */
import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';

export { default } from '../machines/ledger.mjs';

dns.lookup = (host, ...rest) => {
  const [callback, options] = rest.reverse();
  const address = isIP(host) ? host : JSON.parse(readFileSync(process.env.QUORATE_TEST_HOSTS, 'utf8'))[host];
  const error = Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), {
    code: 'ENOTFOUND',
    syscall: 'getaddrinfo',
  });
  if (address === undefined) process.nextTick(callback, error);
  else if (options?.all) process.nextTick(callback, null, [{ address, family: 4 }]);
  else process.nextTick(callback, null, address, 4);
};
