/**
 * Finds members that listen where others cannot reach them. Debian and Ubuntu map a machine's own name to 127.0.1.1, and
 * 0.0.0.0 does not cover IPv6.
 */
import { isIP } from 'node:net';
import { parseTcpAddress } from '@quorate/core/internal';
import type { CheckedNetwork } from '../../options/network-options.ts';
import { realPlatform } from '../../platform/platform.ts';

const isLoopback = (ip: string): boolean => /^(::ffff:)?127\./.test(ip) || ip === '::1';

/** A warning for each own member whose name resolves to loopback, if that of another member does not. Never rejects. */
export async function loopbackWarnings(
  { addresses, here, listen }: Pick<CheckedNetwork, 'addresses' | 'here' | 'listen'>,
  resolve: (host: string) => Promise<{ readonly address: string } | undefined>,
): Promise<readonly string[]> {
  if (listen !== undefined) return [];
  const members = addresses.map(([node, address]) => ({
    node,
    host: '',
    port: 0,
    ...parseTcpAddress(address),
  }));
  const resolved = async (some: typeof members) => {
    const all = some.map(async (one) => ({ ...one, ip: (await resolve(one.host))?.address ?? '' }));
    return (await Promise.allSettled(all)).flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  };
  const own = await resolved(members.filter(({ node, host }) => here.includes(node) && isIP(host) === 0));
  const hidden = own.filter(({ ip }) => isLoopback(ip));
  if (hidden.length === 0) return [];
  const others = await resolved(members.filter(({ node }) => !here.includes(node)));
  if (others.every(({ ip }) => isLoopback(ip))) return [];
  return hidden.map(
    ({ node, host, port, ip }) =>
      `${host} resolves to the loopback address ${ip} on this machine, so other machines cannot connect to ${node}: correct /etc/hosts, or set listen to :${port}`,
  );
}

/** A warning if the member listens on all IPv4 interfaces, but has only IPv6 addresses. Never rejects. */
export async function familyWarnings(
  { addresses, here, listen }: Pick<CheckedNetwork, 'addresses' | 'here' | 'listen'>,
  { lookUp } = realPlatform,
): Promise<readonly string[]> {
  const bound = parseTcpAddress(listen);
  const own = parseTcpAddress(addresses.find(([node]) => here.includes(node))?.[1]);
  if (bound?.host !== '0.0.0.0' || own === undefined) return [];
  const found = await lookUp(own.host).catch(() => []);
  if (found.length === 0 || found.some(({ family }) => family === 4)) return [];
  return [
    `${own.host} has only IPv6 addresses, but ${listen} accepts only IPv4: set listen to :${bound.port}`,
  ];
}
