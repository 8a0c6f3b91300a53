/** The `version` of a read as text: a checksum over the key and the vector, then the vector. */
import { createHash } from 'node:crypto';
import { decodeValue, encodeValue, hasCode } from '@quorate/core';
import { invalid } from '../format/limits.ts';
import { versionVector } from './message.ts';
import type { VersionVector } from './version-vector.ts';

const checksumLength = 11;
const lengthMax = 2 ** 20;

export function versionOf(key: string, seen: VersionVector): string {
  const vector = Buffer.from(encodeValue(seen)).toString('base64url');
  return checksumOf(key, vector) + vector;
}

/** The version of another key would replace values that were never read. @throws CodedError ERR_OPTION_INVALID */
export function parseVersion(key: string, version: unknown): VersionVector {
  if (typeof version === 'string' && version.length <= lengthMax) {
    const vector = version.slice(checksumLength);
    try {
      if (version.startsWith(checksumOf(key, vector)))
        return versionVector(decodeValue(Buffer.from(vector, 'base64url')), 'version');
    } catch (error) {
      if (!hasCode(error, 'ERR_FRAME_INVALID')) throw error;
    }
  }
  throw invalid('version', version, 'a version that get() returned for this key');
}

function checksumOf(key: string, vector: string): string {
  return createHash('sha256').update(`${vector} ${key}`).digest('base64url').slice(0, checksumLength);
}
