/** The check that replaces a version range in the manifest. */
import { expect, test } from 'vitest';
import { requireSupportedPeer } from '../../../../src/platform/stores/etcd/peer-versions.ts';

test.each(['7.5.0', '7.10.1', '8.0.0'])('protobufjs %s is accepted', (version) => {
  expect(() => requireSupportedPeer('protobufjs', version)).not.toThrow();
});

test.each(['1.9.15', '1.13.4', '0.15.0'])(
  'grpc-js %s is rejected with the version that is needed',
  (version) => {
    expect(() => requireSupportedPeer('@grpc/grpc-js', version)).toThrow(
      `1.14 or later, and ${version} is installed`,
    );
  },
);
