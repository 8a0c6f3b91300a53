// @module-tag slow
/** Secrets and certificates of a running cluster: they change under load, and a rejection is explained at both ends. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NetworkOptions } from '@quorate/cluster';
import { newSecret } from '@quorate/core/internal';
import { test } from 'vitest';
import { Authority, type Pems, writePems } from '../../../core/test/socket/authority.ts';
import { type Member, patient, Site, until } from './site.ts';

const long = { timeout: 600_000 };
const names = ['a', 'b', 'c'];

/** Writes several times during each restart. The function that it returns stops that, and resolves with the positions of the writes. */
function keepWriting(client: Member): () => Promise<number[]> {
  let isStopped = false;
  const writing = (async () => {
    const positions: number[] = [];
    while (!isStopped) {
      positions.push((await client.propose('load', patient)).position);
      await sleep(50);
    }
    return positions;
  })();
  writing.catch(() => undefined);
  return () => {
    isStopped = true;
    return writing;
  };
}

test.concurrent(
  'no call fails while the secret is rotated, and then replaced by certificates',
  long,
  async (context) => {
    const site = await Site.of(names, context);
    const [old, next] = [site.secret, newSecret()];
    const tls = writePems(join(site.folder, 'tls'), new Authority('ours').issue('member'));
    const members = await Promise.all(names.map((here) => site.start(here)));
    const restartAll = async (options: NetworkOptions): Promise<void> => {
      for (const [at, here] of names.entries()) {
        await members[at]?.stop();
        const member = await site.start(here, options);
        members[at] = member;
        await member.ready(patient);
      }
    };
    let stop = keepWriting(await site.connect());
    const positions: number[] = [];
    const redeployClient = async (options: NetworkOptions): Promise<void> => {
      positions.push(...(await stop()));
      stop = keepWriting(await site.connect({ nodes: site.nodes, ...options }));
    };
    await restartAll({ secret: [old, next] });
    await redeployClient({ secret: next });
    await restartAll({ secret: [next, old], tls });
    await redeployClient({ tls });
    await restartAll({ secret: undefined, tls });
    positions.push(...(await stop()));
    context.expect(positions).toEqual(positions.map((_, at) => at + 1));
    context.expect(positions.length).toBeGreaterThan(3);
    await context
      .expect(site.connect({ nodes: site.nodes, secret: next }))
      .rejects.toThrow(/only certificates/);
  },
);

test.concurrent(
  'a cluster is founded with certificates, which give the roles and are reloaded',
  long,
  async (context) => {
    const { expect } = context;
    const site = await Site.of(['a', 'b'], context);
    const [ours, next] = [new Authority('ours'), new Authority('next')];
    const tlsOf = (name: string, pems: Pems): Pems => writePems(join(site.folder, `${name}-tls`), pems);
    const connect = (pems: Pems): Promise<Member> =>
      site.connect({ nodes: site.nodes, tls: tlsOf('client', pems) });
    const start = (here: string): Promise<Member> =>
      site.start(here, { secret: undefined, tls: tlsOf(here, ours.issue(here, { days: [-80, 10] })) });
    await Promise.all([start('a'), start('b')]);
    await site.logged(/^\[a\] the certificate "CN=a" expires at /);

    const client = await connect(ours.issue('app', { usages: ['clientAuth'] }));
    expect(await client.propose('one', patient)).toMatchObject({ position: 1 });
    await expect(client.transferLeadership('a', patient)).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
    const problems = ['a', 'b'].map((node) =>
      expect.stringMatching(`^node ${node} needs a new certificate, .* expires at `),
    );
    const polling = { timeout: patient.timeoutMs };
    await expect.poll(() => client.health(patient), polling).toMatchObject({ status: 'degraded', problems });
    const metrics = await client.prometheus(patient);
    expect(metrics).toContain('quorate_node_certificate_expiring{node="b"} 1\n');
    const seconds = Number(/expiry_timestamp_seconds\{node="b"\} (\d+)/.exec(metrics)?.[1]);
    expect((seconds - Date.now() / 1_000) / 86_400).toBeCloseTo(10, 1);
    await client.stop();

    await expect(connect(ours.issue('late', { days: [-9, -1] }))).rejects.toMatchObject({
      code: 'ERR_NOT_ALLOWED',
      message: expect.stringMatching(
        /the member has rejected this process: the certificate "CN=late" expired at/,
      ),
    });
    await site.logged(/^\[a\] .* is not authenticated: the certificate "CN=late" expired at/);
    await expect(connect({ ...ours.issue('app'), ca: next.root })).rejects.toThrow(
      /"CN=a" is issued by "CN=ours"/,
    );
    await site.logged(
      /^\[a\] .*a dialling process has rejected this member: the certificate "CN=a" is issued by/,
    );

    for (const here of ['a', 'b']) tlsOf(here, { ...next.issue(here), ca: ours.root + next.root });
    let admin: Member | undefined;
    await until('a member uses the new authority', async () => {
      admin = await connect(next.issue('admin')).catch(() => undefined);
      return admin !== undefined;
    });
    expect(await admin?.propose('two', patient)).toMatchObject({ position: 2 });
    await expect.poll(() => admin?.health(patient), polling).toMatchObject({ status: 'ok' });
  },
);
