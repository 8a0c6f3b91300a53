// @module-tag slow
/** Certificates on real TLS connections and in real files. The test moves the clock that times the polls. */
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../../src/async/clock.ts';
import { CertificateFiles } from '../../src/socket/certificate-files.ts';
import { tlsProtocol } from '../../src/socket/certificates.ts';
import { decodeRejection } from '../../src/socket/hello.ts';
import { clientSecretOf, newSecret } from '../../src/socket/secret.ts';
import { tlsTransport } from '../../src/socket/tls-transport.ts';
import type { Transport } from '../../src/socket/transport.ts';
import { manualClock } from '../manual-clock.ts';
import { Authority, type Pems, pathsIn, writePems } from './authority.ts';

const authority = new Authority('ours');
const stranger = new Authority('theirs');
const { signal } = new AbortController();
const member = authority.issue('member');
const secret = newSecret();
const asClient = { usages: ['clientAuth'] } as const;

/** The files are laid out as Kubernetes mounts a Secret: behind a link that is swapped. */
function watched(pems: Pems, hosts: readonly string[] = []) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-certificates-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const swap = (next: Pems): void => {
    const version = mkdtempSync(join(folder, 'version-'));
    writePems(version, next);
    symlinkSync(version, join(folder, 'next'));
    renameSync(join(folder, 'next'), join(folder, 'data'));
  };
  swap(pems);
  const paths = pathsIn(join(folder, 'data'));
  const clock = manualClock();
  const warnings: string[] = [];
  const files = new CertificateFiles(
    { ...paths, hosts },
    { signal, clock, warn: (line) => warnings.push(line) },
  );
  const poll = async (count = 1): Promise<void> => {
    for (let polls = 0; polls < count; polls++) {
      await clock.advance(1_000);
      await vi.waitUntil(() => clock.timerCount === 1, { timeout: 30_000, interval: 1 });
    }
  };
  return { files, paths, warnings, swap, poll, clock };
}

const using = (pems: Pems | undefined, ...secrets: string[]): Transport =>
  tlsTransport(secrets, pems && watched(pems).files);

/** Returns a function that dials the listener, and resolves with what each end has learned. */
async function listening(transport: Transport) {
  const probe = createServer();
  await once(probe.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(probe.address() as AddressInfo).port}`;
  await once(probe.close(), 'close');
  let tell: (verdict: string) => void = () => undefined;
  const ignore = (): void => undefined;
  const listener = await transport.listen(address, {
    signal,
    onStream(stream, access) {
      const onBytes = (bytes: Uint8Array): void =>
        tell(bytes.length === 1 ? access : decodeRejection(bytes.slice()).message);
      stream.start({ onBytes, onSent: ignore, onClosed: ignore });
      stream.write(new Uint8Array(1));
    },
    onRejected: ({ message }) => tell(message),
  });
  onTestFinished(() => listener.close());
  return async (dialler: Transport) => {
    const there = new Promise<string>((resolve) => {
      tell = resolve;
    });
    const here = dialler.connect(address, signal).then(
      (stream) =>
        new Promise<string>((resolve) => {
          onTestFinished(() => stream.close());
          const onBytes = (bytes: Uint8Array): void =>
            resolve(bytes.length === 1 ? 'linked' : decodeRejection(bytes.slice()).message);
          stream.start({ onBytes, onSent: ignore, onClosed: resolve });
          stream.write(new Uint8Array(1));
        }),
      (error) => `${error.code}: ${error.message}`,
    );
    return { dialler: await here, listener: await there };
  };
}

test('the extended key usage decides about the access, also with a chain beyond 4 KiB', async () => {
  const dial = await listening(using(member));
  const hosts = Array.from({ length: 400 }, (_, at) => `member-${at}.quorate.invalid`);
  const long = new Authority('second', new Authority('first', authority)).issue('long', { hosts });
  expect(await dial(using(long))).toEqual({ dialler: 'linked', listener: 'full' });
  expect(await dial(using(authority.issue('app', asClient)))).toEqual({
    dialler: 'linked',
    listener: 'client',
  });
});

const hasOpenssl = /^OpenSSL 3/.test(String(spawnSync('openssl', ['version']).stdout));

test.runIf(hasOpenssl)("the manual's commands create certificates with both roles", async () => {
  const page = readFileSync(new URL('../../../../docs/operations/security.md', import.meta.url), 'utf8');
  const script = /```sh\n(.*?)```/s.exec(page)?.[1]?.replace('DNS:one.example', 'IP:127.0.0.1') ?? '';
  const cwd = mkdtempSync(join(tmpdir(), 'quorate-certificates-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  execFileSync('sh', ['-ec', script], { cwd, stdio: 'pipe' });
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const of = (name: string) =>
    using({ ca: read('ca.pem'), cert: read(`${name}.pem`), key: read(`${name}.key`) });
  const dial = await listening(of('member'));
  expect([(await dial(of('member'))).listener, (await dial(of('client'))).listener]).toEqual([
    'full',
    'client',
  ]);
});

const trusting = (pems: Pems): Pems => ({ ...pems, ca: authority.root });

test.each([
  ['has expired', authority.issue('x', { days: [-9, -1] }), /the certificate "CN=x" expired at 2\d+-/],
  [
    'is not valid yet',
    authority.issue('x', { days: [1, 9] }),
    /the certificate "CN=x" is not valid before 2/,
  ],
  [
    'is foreign',
    trusting(stranger.issue('x')),
    /"CN=x" is issued by "CN=theirs", which tls.ca of .* does not trust/,
  ],
  [
    'is forged',
    trusting(new Authority('ours').issue('x')),
    /"CN=x" is issued by "CN=ours", which .* does not trust/,
  ],
])('both ends say that a certificate %s', async (_, pems, sentence) => {
  const both = { dialler: expect.stringMatching(sentence), listener: expect.stringMatching(sentence) };
  expect(await (await listening(using(member)))(using(pems))).toEqual(both);
  expect(await (await listening(using(pems)))(using(member))).toEqual(both);
});

test.each([
  ["a client's certificate", authority.issue('x', asClient), /has the wrong key usage/],
  [
    'that of another host',
    authority.issue('x', { hosts: ['b.invalid'] }),
    /not valid for 127.0.0.1: .*DNS:b.invalid/,
  ],
])('a listener with %s is not taken for the member', async (_, pems, sentence) => {
  const both = { dialler: expect.stringMatching(sentence), listener: expect.stringMatching(sentence) };
  expect(await (await listening(using(pems)))(using(member))).toEqual(both);
});

test('an end with a secret and certificates links to one with either', async () => {
  const linked = { dialler: 'linked', listener: 'full' };
  for (const other of [
    using(member),
    using(undefined, secret),
    using(member, secret),
    using(member, newSecret()),
  ]) {
    expect(await (await listening(using(member, secret)))(other)).toEqual(linked);
    expect(await (await listening(other))(using(member, secret))).toEqual(linked);
  }
  const dial = await listening(using(member, secret));
  expect((await dial(using(undefined, clientSecretOf(secret)))).listener).toBe('client');
  expect(await dial(using(undefined, newSecret()))).toEqual({
    dialler: expect.stringContaining('different secret'),
    listener: expect.stringMatching(/not authenticated: .*secret/),
  });
  expect(await (await listening(using(undefined, secret)))(using(member))).toEqual({
    dialler: expect.stringContaining('accepts only a secret'),
    listener: expect.stringContaining('this member accepts no certificates'),
  });
  expect(await (await listening(using(member)))(using(undefined, secret))).toEqual({
    dialler: expect.stringContaining('accepts only certificates'),
    listener: expect.stringMatching(/not authenticated: .*secret/),
  });
});

test('both ends use new files, whether a link was swapped or the files were renamed', async () => {
  const [listener, dialler] = [watched(member), watched(member)];
  const dial = await listening(tlsTransport([], listener.files));
  const transport = tlsTransport([], dialler.files);
  expect((await dial(transport)).dialler).toBe('linked');
  listener.swap(stranger.issue('listener'));
  await listener.poll();
  expect((await dial(transport)).dialler).toContain('"CN=listener" is issued by "CN=theirs"');
  const next = stranger.issue('dialler');
  for (const file of ['cert', 'key', 'ca'] as const) {
    writeFileSync(`${dialler.paths[file]}.new`, next[file]);
    renameSync(`${dialler.paths[file]}.new`, dialler.paths[file]);
    await dialler.poll();
  }
  expect(await dial(transport)).toEqual({ dialler: 'linked', listener: 'full' });
  expect([...listener.warnings, ...dialler.warnings]).toEqual([]);
});

const renewed = new Authority('intermediate', authority).issue('renewed');

test.each<[string, Pems]>([
  ['tls.cert has an incomplete', { ...renewed, cert: renewed.cert.slice(0, -100) }],
  ['tls.cert has no chain', { ...renewed, cert: renewed.cert.replace(/(?<=END CERTIFICATE-----\n).*/s, '') }],
  ['tls.ca has no certificate', { ...renewed, ca: '' }],
  ['tls.key has no complete', { ...renewed, key: renewed.key.slice(0, 50) }],
  ['has a secp256k1 key', authority.issue('x', { namedCurve: 'secp256k1' })],
  ['tls.key does not belong', { ...renewed, key: member.key }],
  ['wrong extended key usage', authority.issue('x', asClient)],
  ['wrong extended key usage', authority.issue('x', { usages: [] })],
  ['not valid for 127.0.0.1', authority.issue('x', { hosts: ['127.0.0.2'] })],
  ['is not valid before', authority.issue('x', { days: [1, 9] })],
])('the old files stay in use, with one warning that says: %s', async (what, pems) => {
  const { files, swap, poll, warnings } = watched(member, ['127.0.0.1']);
  swap(pems);
  await poll(3);
  expect(files.current.pems).toEqual(member);
  expect(warnings).toEqual([
    expect.stringMatching(`^the previous certificates stay in use, because .*${what}`),
  ]);
  swap(renewed);
  await poll();
  expect(files.current.pems).toEqual(renewed);
});

test("a client's rights do not change while it runs, and missing files change nothing", async () => {
  const { files, paths, swap, poll, warnings } = watched(authority.issue('app', asClient));
  swap(member);
  await poll(2);
  rmSync(paths.key);
  await poll(2);
  expect(files.current.access).toBe('client');
  expect(warnings).toEqual([
    expect.stringContaining('another role'),
    expect.stringContaining('read (ENOENT)'),
  ]);
});

test.each([
  [[-80, 10], 'expires at'],
  [[-0.9, 0.1], 'expires at'],
  [[-9, -1], 'expired at'],
  [[-60, 30], undefined],
  [[-0.5, 0.5], undefined],
] as const)('a certificate for the days %j gives the hourly warning: %s', async (days, what) => {
  const { poll, warnings, clock } = watched(authority.issue('x', { days }));
  await poll(3);
  clock.busy(3_600_000);
  await poll();
  const warning = expect.stringContaining(`the certificate "CN=x" ${what}`);
  expect(warnings).toEqual(what === undefined ? [] : [warning, warning]);
});

test('certificates that were appended without a line break are all used', async () => {
  const joined = (pems: Pems) =>
    using({ ...pems, ca: authority.root.trim() + stranger.root, cert: pems.cert.replace('-\n-', '--') });
  const dial = await listening(joined(renewed));
  for (const pems of [member, stranger.issue('x')])
    expect(await dial(joined(pems))).toEqual({ dialler: 'linked', listener: 'full' });
});

test('an intermediate authority is trusted without its root and its sisters', async () => {
  const ca = renewed.cert.slice(renewed.cert.lastIndexOf('-----BEGIN'));
  const ours = using({ ...renewed, ca });
  const dial = await listening(ours);
  expect(await dial(ours)).toEqual({ dialler: 'linked', listener: 'full' });
  expect(watched({ ...renewed, ca }).files.current.isTrusted).toBe(true);
  for (const other of [
    member,
    ...['sister', 'intermediate'].map((name) => new Authority(name, authority).issue('x')),
  ]) {
    expect((await dial(using(other))).listener).toContain('does not trust');
    expect((await (await listening(using(other)))(ours)).dialler).toContain('does not trust');
  }
});

test('a wildcard stands for exactly one label, also before a short name', () => {
  const pems = authority.issue('x', { hosts: ['*.q', 'a, DNS:*.r, b'] });
  expect(watched(pems, ['q-0.q', 'Q-1.Q.']).files.current.access).toBe('full');
  for (const host of ['q', 'a.b.q', 'q-0.r']) expect(() => watched(pems, [host])).toThrow('is not valid for');
});

test.each(['', '\r\n'])('secrets that are joined by %j are both accepted', async (gap) => {
  const next = newSecret();
  const both = using(undefined, secret + gap + next);
  const dial = await listening(both);
  for (const one of [secret, next, clientSecretOf(next)])
    expect((await dial(using(undefined, one))).dialler).toBe('linked');
  expect((await (await listening(using(undefined, secret)))(both)).dialler).toBe('linked');
});

test('a dialler names the server', async () => {
  const names = new Set<string>();
  const server = createTlsServer(
    {
      ...tlsProtocol,
      // Node calls `SNICallback` only in a handshake without a known key.
      pskCallback: () => null,
      SNICallback(name, done) {
        names.add(name);
        done(null);
      },
    },
    (socket) => socket.on('error', () => undefined).resume(),
  );
  await once(server.listen(0, 'localhost'), 'listening');
  onTestFinished(() => void server.close());
  const address = `localhost:${(server.address() as AddressInfo).port}`;
  await expect(using(undefined, secret).connect(address, signal)).rejects.toThrow();
  expect([...names]).toEqual(['localhost']);
});

test.each([/^/, /^/gm])('an authority or key with a # at %s is not used', async (place) => {
  const ca = `${stranger.root.replace(place, '# ')}\n${member.ca}`;
  const key = `${renewed.key.replace(place, '# ')}\n${member.key}`;
  const dial = await listening(using({ ...member, ca, key }));
  expect((await dial(using(member))).listener).toBe('full');
  expect((await dial(using({ ...stranger.issue('x'), ca: member.ca }))).listener).toContain('does not trust');
});

test('a root that was appended with a byte order mark and CRLF is used', async () => {
  const appended = `\ufeff${member.ca.replaceAll('\n', '\r\n')}`;
  const dial = await listening(using({ ...member, ca: stranger.root.trim() + appended }));
  expect((await dial(using(member))).listener).toBe('full');
});

test('a root that was appended as UTF-16 is rejected at the start, and reported later', async () => {
  const pems = { ...member, ca: member.ca + Buffer.from(stranger.root, 'utf16le') };
  const problem = /tls\.ca \(.+\) is not UTF-8 text; save it as UTF-8/;
  expect(() => watched(pems)).toThrow(problem);
  const { files, swap, poll, warnings } = watched(member);
  swap(pems);
  await poll(2);
  expect(warnings).toEqual([expect.stringMatching(problem)]);
  expect(files.current.pems.ca).toBe(member.ca);
});

test('an intermediate authority without its root is not trusted while the clock is past its expiry', async () => {
  const { files, poll } = watched({
    ...renewed,
    ca: renewed.cert.slice(renewed.cert.lastIndexOf('-----BEGIN')),
  });
  const dial = await listening(tlsTransport([], files));
  const later = vi.spyOn(systemClock, 'wallMs').mockReturnValue(Date.now() + 1_001 * 86_400_000);
  onTestFinished(() => later.mockRestore());
  await poll();
  expect((await dial(using(renewed))).listener).toContain('does not trust');
  later.mockRestore();
  await poll();
  expect((await dial(using(renewed))).listener).toBe('full');
});
