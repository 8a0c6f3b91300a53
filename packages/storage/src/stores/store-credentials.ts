/** Reads the certificates and the password with which a client authenticates to a store. */
import { readFileSync } from 'node:fs';
import { pemBlocksIn, pemCertificatesIn, pemText, trustOf, utf8Text } from '@quorate/core/internal';
import type { EtcdOptions } from './etcd-options.ts';

export function readTlsFile(tls: EtcdOptions['tls'], file: 'ca' | 'cert' | 'key'): Buffer | null {
  const path = tls?.[file];
  if (path === undefined) return null;
  const invalid = (problem: string): Error => new Error(`tls.${file} (${path}) ${problem}`);
  const text = pemText(readFileSync(path), invalid);
  if (file === 'key') {
    const blocks = pemBlocksIn(text);
    if (blocks.length === 0) throw invalid('has no private key in PEM format');
    return Buffer.from(blocks.join(''));
  }
  const certificates = pemCertificatesIn(text, invalid);
  return Buffer.from(file === 'ca' ? trustOf(certificates) : certificates.map(({ block }) => block).join(''));
}

export function passwordOf({
  password = '',
  passwordFile,
}: Pick<EtcdOptions, 'password' | 'passwordFile'>): string {
  if (passwordFile === undefined) return password;
  let bytes: Buffer;
  try {
    bytes = readFileSync(passwordFile);
  } catch (error) {
    // The path is left out, because it may be the password itself.
    throw new Error(`cannot read passwordFile: ${(error as NodeJS.ErrnoException).code}`);
  }
  return utf8Text(bytes, (problem) => new Error(`passwordFile (${passwordFile}) ${problem}`)).trim();
}
