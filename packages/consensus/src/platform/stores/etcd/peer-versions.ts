/**
 * The versions of the optional peer dependencies that work. The manifest allows any, because npm would enforce a range
 * in every app that has such a package, even if it never uses etcd.
 */
import { CodedError } from '@quorate/core';

export const peerPackages = ['@grpc/grpc-js', 'protobufjs'] as const;

const oldest = { '@grpc/grpc-js': [1, 14], protobufjs: [7, 5] } as const;

/** @throws CodedError ERR_MODULE_INVALID */
export function requireSupportedPeer(name: (typeof peerPackages)[number], version: string): void {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [majorMin, minorMin] = oldest[name];
  if (major > majorMin || (major === majorMin && minor >= minorMin)) return;
  const line =
    `storage on etcd needs ${name} ${majorMin}.${minorMin} or later, and ${version} is installed: ` +
    `npm install ${name}@latest`;
  throw new CodedError('ERR_MODULE_INVALID', line, { name, version });
}
