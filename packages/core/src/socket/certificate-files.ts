/**
 * Keeps the certificates of a thread equal to their files, and warns before they expire.
 *
 * It compares the contents once a second. Events of the file system would miss a symbolic link that is swapped further up
 * the path, as Kubernetes does it, and any change on a network file system.
 */
import type { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { type Clock, systemClock } from '../async/clock.ts';
import { pause } from '../async/concurrency.ts';
import { messageOf } from '../errors/coded-error.ts';
import {
  type Certificates,
  certificateFileNames,
  nameOf,
  outsideValidity,
  type Pems,
  parseCertificates,
  unusable,
} from './certificates.ts';
import { pemText } from './pem.ts';
import type { CertificateState } from './transport.ts';

/** The absolute paths of the option `tls`. */
export interface CertificatePaths extends Pems {
  /** Of the members that this process runs. The certificate has to be valid for each. */
  readonly hosts: readonly string[];
}

export interface CertificateWatch {
  readonly signal: AbortSignal;
  warn(line: string): void;
  /** Times the polls. Default: the system's. */
  readonly clock?: Clock;
}

const pollMs = 1_000;
const remindMs = 3_600_000;
const noticeMsMax = 14 * 86_400_000;
/** Tools commonly renew when a third of the lifetime is left, so a warning at a fifth means that they have failed. */
const noticeShare = 0.2;

/** @throws CodedError ERR_OPTION_INVALID */
export function readCertificates(paths: CertificatePaths): Certificates {
  const read = (file: keyof Pems): string => {
    let bytes: Buffer;
    try {
      bytes = readFileSync(paths[file]);
    } catch (error) {
      throw unreadable(file, error);
    }
    return textOf(paths, file, bytes);
  };
  return parseCertificates({ ca: read('ca'), cert: read('cert'), key: read('key') }, paths.hosts);
}

export class CertificateFiles implements CertificateState {
  readonly #paths: CertificatePaths;
  #current: Certificates;
  /** What was wrong with the files at the previous poll. */
  #problem: string | undefined;

  /** @throws CodedError ERR_OPTION_INVALID */
  constructor(paths: CertificatePaths, watch: CertificateWatch) {
    this.#paths = paths;
    this.#current = readCertificates(paths);
    void this.#watch(watch);
  }

  get current(): Certificates {
    return this.#current;
  }

  get expiresAtMs(): number {
    return Math.min(...this.#current.chain.map(({ validTo }) => Date.parse(validTo)));
  }

  get expiryNotice(): string | undefined {
    const invalid = invalidIn(this.#current);
    if (invalid !== undefined) return `${invalid}, so new connections fail: replace the files of option tls`;
    const ending = this.#current.chain.find(endsSoon);
    if (ending === undefined) return undefined;
    const end = new Date(ending.validTo).toISOString();
    return `the certificate ${nameOf(ending)} expires at ${end}: replace the files of option tls before then`;
  }

  async #watch({ signal, warn, clock = systemClock }: CertificateWatch): Promise<void> {
    let warnedAtMs = new Map<string, number>();
    for (await pause(clock, pollMs, signal); !signal.aborted; await pause(clock, pollMs, signal)) {
      const lines = [await this.#reload(), this.#notice()].filter((line) => line !== undefined);
      if (signal.aborted) return;
      const nowMs = clock.nowMs();
      const earlier = warnedAtMs;
      warnedAtMs = new Map(lines.map((line) => [line, earlier.get(line) ?? -Infinity]));
      for (const [line, atMs] of warnedAtMs) {
        if (nowMs < atMs + remindMs) continue;
        warnedAtMs.set(line, nowMs);
        warn(line);
      }
    }
  }

  /** Returns a problem only when it is seen twice, because the files are often replaced one after the other. */
  async #reload(): Promise<string | undefined> {
    const earlier = this.#problem;
    this.#problem = await this.#adoptFiles().then(() => undefined, messageOf);
    if (earlier === undefined || earlier !== this.#problem) return undefined;
    return `the previous certificates stay in use, because ${earlier}`;
  }

  /** @throws CodedError if the files have changed, and would make things worse */
  async #adoptFiles(): Promise<void> {
    if (this.#current.isStale()) this.#current = parseCertificates(this.#current.pems, this.#paths.hosts);
    const read = (file: keyof Pems): Promise<string> =>
      readFile(this.#paths[file]).then(
        (bytes) => textOf(this.#paths, file, bytes),
        (error) => Promise.reject(unreadable(file, error)),
      );
    const pems = { ca: await read('ca'), cert: await read('cert'), key: await read('key') };
    const current = this.#current;
    if (certificateFileNames.every((file) => pems[file] === current.pems[file])) return;
    const next = parseCertificates(pems, this.#paths.hosts);
    if (next.keyError !== undefined) throw next.keyError;
    // The name of a process shows its rights, and stays the same while it runs.
    if (next.access !== current.access) throw unusable('cert', 'has another role, which needs a restart');
    if (current.isTrusted && !next.isTrusted) throw unusable('cert', 'has no chain to a root in tls.ca');
    const invalid = invalidIn(next);
    if (invalid !== undefined && invalidIn(current) === undefined) throw new Error(invalid);
    this.#current = next;
  }

  #notice(): string | undefined {
    const { chain, isTrusted, keyError } = this.#current;
    if (keyError !== undefined) return keyError.message;
    if (!isTrusted && this.#paths.hosts.length > 0 && invalidIn(this.#current) === undefined)
      return `the certificate ${nameOf(chain[0])} has no chain to a root in tls.ca, so other members may reject it`;
    return this.expiryNotice;
  }
}

function invalidIn({ chain }: Certificates): string | undefined {
  for (const certificate of chain) {
    const what = outsideValidity(certificate);
    if (what !== undefined) return `the certificate ${nameOf(certificate)} ${what}`;
  }
  return undefined;
}

function endsSoon({ validFrom, validTo }: X509Certificate): boolean {
  const endMs = Date.parse(validTo);
  const leftMs = endMs - systemClock.wallMs();
  return leftMs < Math.min(noticeMsMax, noticeShare * (endMs - Date.parse(validFrom)));
}

function textOf(paths: Pems, file: keyof Pems, bytes: Buffer): string {
  return pemText(bytes, (problem) => unusable(file, `(${paths[file]}) ${problem}`));
}

/** Only the code is shown, because the "path" may be a key that was given in place of its file. */
function unreadable(file: keyof Pems, error: unknown): Error {
  return unusable(file, `cannot be read (${(error as NodeJS.ErrnoException).code})`);
}
