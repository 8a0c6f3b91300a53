/** The options under `storage.etcd`, and their checks. */
import { optionInvalid } from '@quorate/core';
import { checkWhole } from '@quorate/core/internal';
import { checkFile, checkPrefix, checkScratchDirectory, fieldsOf, hidden } from './store-fields.ts';

/** Paths of PEM files. They are read again for each new connection, so a renewed certificate needs no restart. */
export interface EtcdTls {
  /** The authority that signed the certificates of etcd's members. Default: the authorities that Node trusts. */
  readonly ca?: string;
  /** A client certificate. It needs `key`. Without `user`, etcd takes its common name as the user. */
  readonly cert?: string;
  readonly key?: string;
}

/** An etcd cluster that orders and keeps the log and the snapshots. */
export interface EtcdOptions {
  /** The client URLs of etcd's members, such as `https://one.example:2379`. The first is tried first. */
  readonly endpoints: readonly string[];
  /**
   * Instances with the same prefix share their state. Up to 200 letters, digits and `_ . / -`. All keys begin with
   * `<prefix>/@/`.
   */
  readonly prefix: string;
  /**
   * An existing directory on a disk. Idle durable actors and SQL pages leave the memory for private files in it, which end
   * with the process. With `false` they stay in memory. Default: the system's temporary directory.
   */
  readonly scratchDirectory?: string | false;
  /** For `https` endpoints. */
  readonly tls?: EtcdTls;
  /** An etcd user. It needs `password` or `passwordFile`. */
  readonly user?: string;
  readonly password?: string;
  /** The path of a file with the password. It is read at each login; a final line break is ignored. */
  readonly passwordFile?: string;
  /**
   * etcd's `--quota-backend-bytes`. Commands that add data are rejected before it is reached. Default: what etcd's status
   * or metrics report. Otherwise the warnings of `health()` assume 2 GiB, and no command is rejected early.
   */
  readonly quotaBytes?: number;
  /**
   * How long an old instance still holds up an upgrade after this one last saw it listed. Set it on a canary, so that it
   * does not upgrade while the old instances are cut off from etcd. Default 0.
   */
  readonly upgradeDelayMs?: number;
}

const option = 'storage.etcd';

/**
 * @returns a copy with absolute paths and endpoints without a trailing slash
 * @throws CodedError ERR_OPTION_INVALID
 */
export function checkEtcdOptions(options: unknown): EtcdOptions {
  const names = [
    'endpoints',
    'prefix',
    'scratchDirectory',
    'tls',
    'user',
    'password',
    'passwordFile',
    'quotaBytes',
    'upgradeDelayMs',
  ] as const;
  const { endpoints, prefix, scratchDirectory, tls, quotaBytes, upgradeDelayMs, ...login } = fieldsOf(
    option,
    options,
    names,
  );
  const urls = checkEndpoints(endpoints);
  const isSecure = urls.map((url) => url.startsWith('https:'));
  if (isSecure.includes(false) && (tls !== undefined || isSecure.includes(true)))
    throw optionInvalid(`${option}.endpoints`, urls, 'only https URLs, or only http URLs without `tls`');
  return {
    endpoints: urls,
    prefix: checkPrefix(option, prefix),
    ...(scratchDirectory !== undefined && {
      scratchDirectory: checkScratchDirectory(option, scratchDirectory),
    }),
    ...(tls === undefined ? {} : { tls: checkTls(tls) }),
    ...checkLogin(login),
    ...(quotaBytes === undefined ? {} : { quotaBytes: checkWhole(`${option}.quotaBytes`, quotaBytes, 1) }),
    ...(upgradeDelayMs === undefined
      ? {}
      : { upgradeDelayMs: checkWhole(`${option}.upgradeDelayMs`, upgradeDelayMs, 0) }),
  };
}

function checkEndpoints(endpoints: unknown): string[] {
  const invalid = (value: unknown): Error =>
    optionInvalid(
      `${option}.endpoints`,
      value,
      "a list of URLs with only a host and a port, such as ['https://one.example:2379']",
    );
  if (!Array.isArray(endpoints) || endpoints.length === 0) throw invalid(endpoints);
  const urls = endpoints.map((endpoint: unknown) => {
    const url = typeof endpoint === 'string' && URL.canParse(endpoint) ? new URL(endpoint) : undefined;
    if (url === undefined || !/^https?:$/.test(url.protocol) || url.href !== `${url.origin}/`)
      throw invalid(endpoint);
    return url.origin;
  });
  return [...new Set(urls)];
}

function checkTls(tls: unknown): EtcdTls {
  const { ca, cert, key } = fieldsOf(`${option}.tls`, tls, ['ca', 'cert', 'key']);
  return {
    ...(ca === undefined ? {} : { ca: checkFile(`${option}.tls.ca`, ca) }),
    ...(cert === undefined && key === undefined
      ? {}
      : { cert: checkFile(`${option}.tls.cert`, cert), key: checkFile(`${option}.tls.key`, key) }),
  };
}

type Login = Pick<EtcdOptions, 'user' | 'password' | 'passwordFile'>;

function checkLogin({ user, password, passwordFile }: Partial<Record<keyof Login, unknown>>): Login {
  if (user === undefined && password === undefined && passwordFile === undefined) return {};
  if (typeof user !== 'string' || user === '')
    throw optionInvalid(
      `${option}.user`,
      user ? hidden : user,
      'the name of the etcd user that the password belongs to',
    );
  if (password === undefined && passwordFile !== undefined)
    return { user, passwordFile: checkFile(`${option}.passwordFile`, passwordFile) };
  if (typeof password === 'string' && password !== '' && passwordFile === undefined)
    return { user, password };
  const allowed = 'with `user`, either a `password` that is not empty or a `passwordFile`';
  throw optionInvalid(`${option}.password`, password, allowed);
}
