/** The address of a TCP socket, written as `host:port` or `[ipv6]:port`. */
import { isIPv6 } from 'node:net';
import { invariant } from '../errors/invariant.ts';

export interface TcpAddress {
  readonly host: string;
  readonly port: number;
}

/** The longest name that DNS allows, with brackets and a port. */
export const tcpAddressLengthMax = 261;

const pattern = /^(?:\[([^\]]+)\]|([A-Za-z0-9_][A-Za-z0-9._-]*)):([1-9]\d{0,4})$/;

/** Returns undefined unless `address` is valid. The host is not resolved. */
export function parseTcpAddress(address: unknown): TcpAddress | undefined {
  if (typeof address !== 'string' || address.length > tcpAddressLengthMax) return undefined;
  const [, ipv6, name, port] = pattern.exec(address) ?? [];
  const host = ipv6 !== undefined && isIPv6(ipv6) ? ipv6 : name;
  return host === undefined || Number(port) > 65_535 ? undefined : { host, port: Number(port) };
}

/** Without a host, Node listens on all interfaces: for IPv4, and for IPv6 if the machine has it. */
export interface ListenAddress {
  readonly host?: string;
  readonly port: number;
}

/** Like {@link parseTcpAddress}, but also accepts `:port`. */
export function parseListenAddress(address: unknown): ListenAddress | undefined {
  if (typeof address !== 'string' || !address.startsWith(':')) return parseTcpAddress(address);
  const place = parseTcpAddress(`[::]${address}`);
  return place && { port: place.port };
}

export function placeOf(address: string): TcpAddress {
  const place = parseTcpAddress(address);
  invariant(place !== undefined, 'an address is checked before it is used');
  return place;
}
