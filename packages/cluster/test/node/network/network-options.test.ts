import { inspect } from 'node:util';
import { clientSecretOf, newSecret, splitSecrets } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { checkConnectOptions } from '../../../src/options/connect-options.ts';
import { type ClusterOptions, checkOptions } from '../../../src/options/options.ts';

const secret = 'a secret that has enough characters in it';
const nodes = { b: '[::1]:7400', a: 'one.example:7400' };
const valid = { nodes, here: 'a', secret, storage: { directory: '/data' } };

function errorOf(check: () => unknown): Error {
  try {
    check();
  } catch (error) {
    expect(error).toMatchObject({ code: 'ERR_OPTION_INVALID' });
    expect(inspect(error, { depth: 9 })).not.toMatch(/enough characters|quorate-client-/);
    return error as Error;
  }
  return expect.unreachable();
}

test('addresses bring longer timeouts, and a secret is read like a clean file', () => {
  expect(checkOptions({ ...valid, secret: `\uFEFF${secret}\r\n` })).toMatchObject({
    members: ['a', 'b'],
    network: { here: ['a'], secrets: [secret] },
    tuning: { electionTimeoutMs: [500, 1_000], heartbeatMs: 100, isNetworked: true },
  });
});

test.each([
  [{ secret: Buffer.from(secret, 'utf16le').toString() }, 'save it as UTF-8'],
  [{ nodes: { a: 'one.example' } }, 'nodes.a: "one.example" is not allowed; allowed: \'host:port\''],
  [{ nodes: { a: 'https://one.example:7400' } }, 'nodes.a'],
  [{ nodes: { a: 'one.example:65536' } }, 'a port in 1..65535'],
  [{ nodes: { a: '::1:7400' } }, '[ipv6]:port'],
  [{ nodes: { a: '0.0.0.0:7400' } }, 'an address that others can dial'],
  [{ nodes: { a: 'one:1', b: 'ONE:1' } }, 'an address that no other member has'],
  [{ nodes: { a: 'one:1', 'app~1': 'two:1' } }, 'names without a ~'],
  [{ nodes: {} }, 'option nodes'],
  [{ here: undefined }, 'the member that this process runs, or a list: a, b'],
  [{ here: ['a', 'a'] }, 'option here'],
  [{ here: ['a', 'b'], listen: '127.0.0.1:1' }, 'here names several members'],
  [{ nodes: { a: ':7400' } }, 'host:port'],
  [{ nodes: { a: 'x'.repeat(5_000) } }, 'x... (5002 characters)'],
  [{ listen: '7400' }, 'option listen'],
  [{ storage: 'memory' }, 'in a networked cluster, a directory'],
  [{ secret: undefined }, 'option secret is missing'],
  [{ secret: 'enough characters' }, 'option secret is too short'],
  [{ secret: `\${QUORATE_PRODUCTION_CLUSTER_SECRET}` }, 'a variable that was not replaced'],
  [{ secret: [secret, '$QUORATE_PRODUCTION_CLUSTER_SECRET'] }, 'a variable that was not replaced'],
  [{ secret: '$(cat /run/secrets/quorate-cluster)' }, 'a variable that was not replaced'],
  [{ secret: '{{ .Values.quorate.clusterSecret }}' }, 'a variable that was not replaced'],
  [{ secret: import.meta.filename }, 'option secret is the path of a file'],
  [{ storage: { directory: '~/data' } }, 'not expanded'],
  [{ storage: { directory: '~ann/data' } }, 'not expanded'],
  [{ storage: { directory: '/app/~/data' } }, 'not expanded'],
  [{ storage: { directory: '$DISK_1/data' } }, 'not expanded'],
  [{ storage: { directory: '/data', traceDirectory: '%AppData%/traces' } }, 'storage.traceDirectory'],
  [{ secret: [secret, Buffer.from(secret)] }, 'option secret is not a string'],
  [{ secret: clientSecretOf(secret) }, 'option secret is a client secret'],
  [{ nodes: { ...nodes, secret } }, 'nodes.secret: "(not shown)"'],
  [{ here: clientSecretOf(secret) }, 'option here: "(not shown)"'],
  [{ tls: true }, 'option tls is not an object'],
  [{ tls: { ca: 'ca.pem', cert: 'cert.pem' } }, 'option tls.key is missing'],
  [{ tls: { ca: 'ca.pem', cert: 'cert.pem', key: `-----BEGIN\n${secret}` } }, 'option tls.key is not a path'],
  [{ tls: { ca: secret, cert: 'cert.pem', key: 'key.pem' } }, 'option tls.ca cannot be read (ENOENT)'],
  [{ tls: { passphrase: secret } }, 'tls.passphrase'],
  [{ nodes: 3, here: undefined }, 'option secret has no effect'],
])('start rejects %o', (changed, message) => {
  expect(errorOf(() => checkOptions({ ...valid, ...changed } as ClusterOptions)).message).toContain(message);
});

test.each([
  [{ nodes }, 'option secret is missing'],
  [{ secret }, 'option nodes'],
  [{ nodes, secret: import.meta.filename }, 'the path of a file'],
  [{ nodes: [], secret }, 'option nodes'],
  [{ nodes: ['one.example'], secret }, 'host:port'],
  [{ nodes, secret, directory: '/data' }, 'option directory'],
  [{ nodes: [{ address: 'one:1', secret }], secret } as never, '"secret":"(not shown)"'],
  [JSON.stringify({ secret }) as never, '(not shown)'],
  [{}, 'or the options nodes and secret'],
])('connect rejects %o', (options, message) => {
  expect(errorOf(() => checkConnectOptions(options)).message).toContain(message);
});

test.each([
  { secret: newSecret() + newSecret() },
  { secret: `/${'aB3/'.repeat(12)}` },
  { secret: `$${'aB3'.repeat(12)}\${x}!` },
  { storage: { directory: '/mnt/~scratch/data' } },
])('options that only resemble a mistake pass: %#', (options) => {
  expect(() => checkOptions({ ...valid, ...options })).not.toThrow();
});

test('a label before a secret does not become a secret of its own', () => {
  const text = `QUORATE_PRODUCTION_CLUSTER_SECRET=${newSecret()}`;
  expect(splitSecrets(text)).toEqual([text]);
});
