/** Reads the certificates and the password with which a client authenticates to a store. */
import { readFileSync } from 'node:fs';
import { pemBlocksIn, pemCertificatesIn, trustOf } from '@quorate/core/internal';
import type { EtcdOptions } from './etcd-options.ts';

/** A file that cannot be parsed is passed on as it is, because the part that OpenSSL reads may be enough. */
export function readTlsFile(tls: EtcdOptions['tls'], file: 'ca' | 'cert' | 'key'): Buffer | null {
  const path = tls?.[file];
  if (path === undefined) return null;
  const text = readFileSync(path, 'utf8');
  const certificates = pemCertificatesIn(text);
  const parsed = certificates && (file === 'ca' ? trustOf(certificates) : pemBlocksIn(text).join(''));
  return Buffer.from(parsed || text);
}

export function passwordOf({
  password = '',
  passwordFile,
}: Pick<EtcdOptions, 'password' | 'passwordFile'>): string {
  try {
    return passwordFile === undefined ? password : readFileSync(passwordFile, 'utf8').replace(/\r?\n$/, '');
  } catch (error) {
    // The path is left out, because it may be the password itself.
    throw new Error(`cannot read passwordFile: ${(error as NodeJS.ErrnoException).code}`);
  }
}

export function* credentialWarnings(options: EtcdOptions): Generator<string> {
  try {
    for (const file of ['ca', 'cert'] as const)
      if (pemCertificatesIn(readTlsFile(options.tls, file)?.toString() ?? '') === undefined)
        yield `the file of option storage.etcd.tls.${file} has a damaged certificate, so those after it may be ignored`;
    const password = passwordOf(options);
    if (/^\$\{.*\}$/.test(password))
      yield 'the password for etcd looks like a variable that was not replaced, and is used as it is written';
    if (/^\s|\s$|[\n\0]/.test(password))
      yield 'the password for etcd has a byte order mark, surrounding white space or several lines, or is UTF-16. It is used as it is written';
  } catch {
    // The first connection reports a file that cannot be read.
  }
}
