/**
 * The secrets of a cluster, and the TLS keys that follow from them by HKDF (RFC 5869).
 *
 * The full secret also determines the client secret, so members need only one. The reverse is infeasible.
 */
import { hkdfSync, randomBytes } from 'node:crypto';
import type { Access } from './transport.ts';

export const secretLengthMin = 32;
const clientPrefix = 'quorate-client-';

/** A TLS 1.3 pre-shared key. Its identity is sent in the clear, and tells the server which key to use. */
export interface SharedKey {
  readonly identity: string;
  readonly psk: Buffer;
  readonly access: Access;
}

/** The prefix lets error messages, and scanners of repositories, recognize a secret in the wrong place. */
export function newSecret(): string {
  return `quorate-secret-${randomBytes(32).toString('base64url')}`;
}

export function accessOf(secret: string): Access {
  return secret.startsWith(clientPrefix) ? 'client' : 'full';
}

/** The client secret of a client secret is that secret itself. */
export function clientSecretOf(secret: string): string {
  if (accessOf(secret) === 'client') return secret;
  return clientPrefix + derive(secret, 'client secret', 32).toString('base64url');
}

export function sharedKeyOf(secret: string): SharedKey {
  const identity = derive(secret, 'key identity', 8).toString('hex');
  return { identity, psk: derive(secret, 'pre-shared key', 32), access: accessOf(secret) };
}

function derive(secret: string, purpose: string, bytes: number): Buffer {
  return Buffer.from(hkdfSync('sha256', secret, 'quorate', purpose, bytes));
}
