/**
 * A cursor is the key of a page's last entry, encrypted, so that it shows nothing that the app's view hides. The nonce is
 * the HMAC of the key, as in SIV: equal positions have equal cursors, and nobody can make one up.
 */
import { createCipheriv, createHmac, createSecretKey, type KeyObject, timingSafeEqual } from 'node:crypto';
import type { Bytes } from '../replicated/pages/bytes.ts';

const tagBytes = 16;
/** The length of a cursor tells that of the values only roughly. */
const blockBytes = 32;

export function sealCursor(secret: string, key: Bytes): string {
  const length = blockBytes * Math.ceil((key.length + 1) / blockBytes);
  const plain = Buffer.from(`${key}\x01`.padEnd(length, '\0'), 'latin1');
  const tag = tagOf(secret, plain);
  return Buffer.concat([tag, crypt(secret, tag, plain)]).toString('base64url');
}

/** @returns undefined unless `sealCursor` has made it with this secret */
export function openCursor(secret: string, cursor: string): Bytes | undefined {
  const sealed = Buffer.from(cursor, 'base64url');
  if (sealed.length <= tagBytes) return undefined;
  const tag = sealed.subarray(0, tagBytes);
  const plain = crypt(secret, tag, sealed.subarray(tagBytes));
  if (!timingSafeEqual(tag, tagOf(secret, plain))) return undefined;
  return plain.toString('latin1', 0, plain.lastIndexOf(1));
}

/** OpenSSL takes longer to set up a key than to seal a cursor, and most pages in a row are from one index. */
let recent:
  | { readonly secret: string; readonly forTags: KeyObject; readonly forCipher: KeyObject }
  | undefined;

function keysOf(secret: string): NonNullable<typeof recent> {
  if (recent?.secret !== secret) {
    const forCipher = createSecretKey(createHmac('sha256', secret).update('key').digest());
    recent = { secret, forTags: createSecretKey(secret, 'utf8'), forCipher };
  }
  return recent;
}

function tagOf(secret: string, plain: Buffer): Buffer {
  return createHmac('sha256', keysOf(secret).forTags)
    .update('tag')
    .update(plain)
    .digest()
    .subarray(0, tagBytes);
}

function crypt(secret: string, nonce: Buffer, input: Buffer): Buffer {
  return createCipheriv('aes-256-ctr', keysOf(secret).forCipher, nonce).update(input);
}
