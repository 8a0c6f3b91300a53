/** The options that give members addresses, and their checks. No error shows a secret. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { checkNodes } from '@quorate/consensus/format/names';
import { type Addresses, type Credentials, isMemberName } from '@quorate/consensus/format/roster';
import { CodedError, type NodeId, optionInvalid } from '@quorate/core';
import {
  accessOf,
  type CertificatePaths,
  isGenerated,
  isRecord,
  optionUnknown,
  parseListenAddress,
  parseTcpAddress,
  placeOf,
  readCertificates,
  secretLengthMin,
  splitSecrets,
} from '@quorate/core/internal';

/**
 * The paths of PEM files with which a process authenticates itself and the others. The files are reloaded within a second
 * or two when they change.
 */
export interface TlsOptions {
  /** The authorities to trust, roots or intermediates. Use an authority that issues certificates for this cluster only. */
  readonly ca: string;
  /**
   * The certificate of this process, followed by any intermediate ones. A member's has the extended key usages
   * `serverAuth` and `clientAuth`, and is valid for the host of its address. A client's has only `clientAuth`.
   */
  readonly cert: string;
  /** The private key of the certificate, not encrypted. */
  readonly key: string;
}

/** The options of {@link Cluster.start} for members on several machines. They need `nodes` with addresses. */
export interface NetworkOptions {
  /** The member that this process runs, or a list of members. */
  readonly here?: string | readonly string[] | undefined;
  /** The `host:port` to bind, or `:port` for all interfaces, if this process runs one member. Default: that member's address. */
  readonly listen?: string | undefined;
  /**
   * The secret that all members share: at least 32 characters, as `quorate secret` prints them. White space around it is
   * ignored. With a list, the first is used to connect and all are accepted, so that a secret can be rotated.
   */
  readonly secret?: string | readonly string[] | undefined;
  /** Certificates in place of `secret`. With both, either is accepted, so that a cluster can move from one to the other. */
  readonly tls?: TlsOptions | undefined;
  /** The path of a JSON file with the only clients that may connect, and their rights. It is read again every second. */
  readonly clientsFile?: string | undefined;
}

export interface CheckedNetwork extends Credentials {
  /** Sorted by name. */
  readonly addresses: Addresses;
  readonly here: readonly NodeId[];
  readonly listen: string | undefined;
  readonly clientsFile?: string;
}

export const networkOptionNames = ['here', 'listen', 'secret', 'tls', 'clientsFile'] as const;

const addressForm = "'host:port' or '[ipv6]:port', with a port in 1..65535";
const secretsMax = 8;
const secretLengthMax = 1_024;

/** Whether the option `nodes` maps names to addresses. */
export function hasAddresses(nodes: unknown): nodes is Readonly<Record<string, unknown>> {
  return isRecord(nodes);
}

/** @returns undefined for a cluster without addresses. @throws CodedError ERR_OPTION_INVALID */
export function checkNetwork(
  options: NetworkOptions & { readonly nodes?: unknown },
): CheckedNetwork | undefined {
  const { nodes, listen } = options;
  if (!hasAddresses(nodes)) {
    const given = networkOptionNames.find((name) => options[name] !== undefined);
    if (given === undefined) return undefined;
    const allowed = "no value, unless nodes has addresses, such as { a: 'one.example:7400' }";
    throw withoutValue(given, 'has no effect', allowed);
  }
  const addresses = checkAddresses(nodes);
  const here = checkHere(options.here, addresses);
  if (listen !== undefined && parseListenAddress(listen) === undefined)
    throw optionInvalid('listen', listen, `':port' for all interfaces, ${addressForm}`);
  if (listen !== undefined && here.length > 1)
    throw optionInvalid('listen', listen, 'no value, because here names several members');
  const hosts = addresses.filter(([node]) => here.includes(node)).map(([, address]) => placeOf(address).host);
  return { addresses, here, listen, ...checkCredentials(options, hosts), ...checkClientsFile(options) };
}

function checkClientsFile({ clientsFile: path }: NetworkOptions): Pick<CheckedNetwork, 'clientsFile'> {
  if (path === undefined) return {};
  if (typeof path === 'string' && /^[^\0\n]+$/.test(path)) return { clientsFile: resolve(path) };
  throw withoutValue('clientsFile', 'is not a path', 'the path of a JSON file');
}

/**
 * Reads the files of `tls`, so that a mistake in them fails the start.
 * @param hosts of the members that this process runs. @throws CodedError ERR_OPTION_INVALID
 */
export function checkCredentials(
  options: Pick<NetworkOptions, 'secret' | 'tls'>,
  hosts: readonly string[],
): Credentials {
  const secrets =
    options.secret === undefined && options.tls !== undefined ? [] : checkSecrets(options.secret);
  if (hosts.length > 0 && secrets.some((secret) => accessOf(secret) === 'client'))
    throw withoutValue('secret', 'is a client secret', 'the full secret, which a member needs');
  if (options.tls === undefined) return { secrets };
  const tls = checkPaths(options.tls, hosts);
  const { access, keyError } = readCertificates(tls);
  if (keyError !== undefined && secrets.length === 0) throw keyError;
  if (secrets[0] === undefined || accessOf(secrets[0]) === access) return { secrets, tls };
  const allowed = "the full secret with a member's certificate, or the client secret with a client's";
  throw withoutValue('secret', 'gives other rights than tls.cert', allowed);
}

function checkPaths(tls: unknown, hosts: readonly string[]): CertificatePaths {
  const allowed = '{ ca, cert, key } with the paths of PEM files';
  if (typeof tls !== 'object' || tls === null) throw withoutValue('tls', 'is not an object', allowed);
  const { ca, cert, key, ...others } = tls as Readonly<Record<string, unknown>>;
  const [other] = Object.keys(others);
  if (other !== undefined) throw optionUnknown(`tls.${other}`, 'ca, cert, key');
  const path = (name: string, value: unknown): string => {
    if (typeof value === 'string' && /^[^\0\n]+$/.test(value)) return resolve(value);
    throw withoutValue(
      `tls.${name}`,
      value === undefined ? 'is missing' : 'is not a path',
      'the path of a PEM file',
    );
  };
  return { ca: path('ca', ca), cert: path('cert', cert), key: path('key', key), hosts };
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkAddresses(nodes: Readonly<Record<string, unknown>>): Addresses {
  const seen = new Set<string>();
  return checkNodes('nodes', Object.keys(nodes)).map((node) => {
    if (!isMemberName(node)) throw optionInvalid('nodes', node, 'in a networked cluster, names without a ~');
    const address = checkAddress(`nodes.${node}`, nodes[node]);
    if (seen.has(address.toLowerCase()))
      throw optionInvalid(`nodes.${node}`, address, 'an address that no other member has');
    seen.add(address.toLowerCase());
    return [node, address];
  });
}

/** An address that others can dial. @throws CodedError ERR_OPTION_INVALID */
export function checkAddress(option: string, address: unknown): string {
  const host = parseTcpAddress(address)?.host;
  if (host === undefined) throw optionInvalid(option, address, addressForm);
  if (/^[0.:]+$/.test(host))
    throw optionInvalid(
      option,
      address,
      'an address that others can dial; the option listen binds all interfaces',
    );
  return address as string;
}

function checkHere(here: unknown, addresses: Addresses): readonly NodeId[] {
  const names = addresses.map(([node]) => node);
  const given: readonly unknown[] = Array.isArray(here) ? here : [here];
  const found = names.filter((node) => given.includes(node));
  if (found.length > 0 && found.length === given.length) return found;
  throw optionInvalid('here', here, `the member that this process runs, or a list: ${names.join(', ')}`);
}

/** Trimming also removes the byte order mark and the line end of a file. @throws CodedError ERR_OPTION_INVALID */
function checkSecrets(secret: unknown): readonly string[] {
  const allowed = `a string of ${secretLengthMin} to ${secretLengthMax} characters, as \`quorate secret\` prints it, or a list of up to ${secretsMax}`;
  const given: readonly unknown[] = Array.isArray(secret) ? secret : [secret];
  if (secret === undefined || given.length === 0)
    throw withoutValue('secret', 'is missing', `${allowed}; or the option tls instead`);
  if (given.length > secretsMax) throw withoutValue('secret', 'has too many entries', allowed);
  return given.map((one) => {
    if (typeof one !== 'string') throw withoutValue('secret', 'is not a string', allowed);
    if (one.includes('\0'))
      throw withoutValue('secret', 'has a NUL character; if it comes from a file, save it as UTF-8', allowed);
    const text = one.trim();
    if (text.length < secretLengthMin) throw withoutValue('secret', 'is too short', allowed);
    if (text.length > secretLengthMax) throw withoutValue('secret', 'is too long', allowed);
    // Every member would have the same public text, so nothing else would show these mistakes.
    if (placeholder.test(text))
      throw withoutValue('secret', 'is a variable that was not replaced: pass its value', allowed);
    if (!splitSecrets(text).every(isGenerated) && isFile(text))
      throw withoutValue(
        'secret',
        'is the path of a file: pass its content, or use secretFile in a configuration',
        allowed,
      );
    return text;
  });
}

/** It has to be the whole text, because a strong password may begin with `$`. */
const placeholder = /^(\$\{.*\}|\$\(.*\)|\$([A-Z_][A-Z_\d]*|[Ee]nv:\w+)|\{\{.*\}\}|%\w+%)$/;

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    // The error would show the secret. `existsSync` does not do instead, because it throws under `--permission`.
    return false;
  }
}

function withoutValue(option: string, what: string, allowed: string): CodedError {
  const details = { option, value: '(not shown)', allowed };
  return new CodedError('ERR_OPTION_INVALID', `option ${option} ${what}; allowed: ${allowed}`, details);
}
