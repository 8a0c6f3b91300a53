/**
 * The versions of the optional peer dependencies that work. The manifest allows any, because npm would enforce a range
 * in every app that has such a package, even if it never uses a store.
 */
import { createRequire } from 'node:module';
import { CodedError } from '@quorate/core';

const peers = {
  '@grpc/grpc-js': { store: 'etcd', majorMin: 1, minorMin: 14 },
  protobufjs: { store: 'etcd', majorMin: 7, minorMin: 5 },
  pg: { store: 'PostgreSQL', majorMin: 8, minorMin: 9 },
} as const;

/** @param name of a package that is installed @throws CodedError ERR_MODULE_INVALID */
export function requireSupportedPeer(name: keyof typeof peers): void {
  const version = versionOf(name);
  if (version === undefined) return;
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const { store, majorMin, minorMin } = peers[name];
  if (major > majorMin || (major === majorMin && minor >= minorMin)) return;
  const line =
    `storage on ${store} needs ${name} ${majorMin}.${minorMin} or later, and ${version} is installed: ` +
    `npm install ${name}@latest`;
  throw new CodedError('ERR_MODULE_INVALID', line, { name, version });
}

/** Undefined if the package does not export its manifest, as `pg` 8.15 does not. All versions that are too old do. */
function versionOf(name: string): string | undefined {
  try {
    return createRequire(import.meta.url)(`${name}/package.json`).version;
  } catch {
    return undefined;
  }
}
