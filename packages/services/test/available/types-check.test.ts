/** `AvailableKv` beside a member of an earlier release, which rejects the request `types`. */
import { defineServiceActor } from '@quorate/consensus';
import { schemaViolation } from '@quorate/core';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import type { Request } from '../../src/available/message.ts';
import { NodeCalls } from '../../src/available/node-calls.ts';
import { TypesCheck } from '../../src/available/types-check.ts';
import { Call } from '../../src/client/call.ts';
import { fromStored, toStored } from '../../src/value.ts';

test('a Buffer is stored as plain bytes and a Date fails, until no member that answers is an earlier one', async () => {
  let isEarlier = true;
  const accepts = (value: unknown, path: string): Request => {
    if (isEarlier) throw schemaViolation(path, 'a request of AvailableKv', value);
    return value as Request;
  };
  const actors = {
    member: defineServiceActor<Request, unknown>(() => ({ receive: () => true }), { accepts }),
  };
  await simulateCluster({ seed: 1, faults: false, actors }, async (cluster) => {
    const calls = new NodeCalls(
      await cluster.spawn<Request>('member', new URL('simulated:member')),
      cluster.clock,
    );
    const check = new TypesCheck(calls, cluster.clock, true);
    using call = new Call(cluster.clock, { timeoutMs: 5_000 });
    const [buffer, date] = [toStored(Buffer.from('hi')), toStored(new Date(0))];
    expect(check.isDueFor(toStored({ plain: true }))).toBe(false);
    expect(fromStored(await check.readable(call, buffer))).toStrictEqual(Uint8Array.of(104, 105));
    await expect(check.readable(call, date)).rejects.toMatchObject({ code: 'ERR_UPGRADE_PENDING' });
    expect(check.isDueFor(date)).toBe(true);

    isEarlier = false;
    await cluster.faults.crash('c');
    expect(await check.readable(call, date)).toBe(date);
    expect(check.isDueFor(date)).toBe(false);
  });
});
