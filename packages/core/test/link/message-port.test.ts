/** Ports between threads: what arrives, and what the closing of a port says about the other thread. */
import { once } from 'node:events';
import { MessageChannel, Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { systemClock, threadPump } from '../../src/async/clock.ts';
import { bellBits } from '../../src/async/pump.ts';
import { closePort, messagePortLink } from '../../src/link/message-port.ts';

function listenTo(port: MessageChannel['port1']) {
  const heard: unknown[] = [];
  const closed = once(port, 'close');
  const link = messagePortLink(port, {
    onFrame: (frame) => heard.push([...frame]),
    onRecord: (record) => heard.push({ record: [...record.subarray(0, 2)] }),
    onClosed: (hasThreadEnded) => heard.push({ hasThreadEnded }),
  });
  return { heard, closed, link };
}

test('a thread that closes a link and lives on is not taken for dead, and its earlier frames still arrive', async () => {
  const { port1, port2 } = new MessageChannel();
  const one = listenTo(port1);
  const other = listenTo(port2);
  one.link.send(Uint8Array.of(1, 2));
  one.link.close();
  one.link.send(Uint8Array.of(3));
  one.link.close();
  await Promise.all([one.closed, other.closed]);
  expect(other.heard).toEqual([[1, 2], { hasThreadEnded: false }]);
  expect(one.heard).toEqual([{ hasThreadEnded: false }]);
});

test('records and frames arrive in the order of sending, also when the ring fills up', async () => {
  const { port1, port2 } = new MessageChannel();
  const one = listenTo(port1);
  const other = listenTo(port2);
  const sent = [1, 30_000, 30_000, 30_000, 0, 1, 70_000, 0, 70_000, 1].map((length, at) => {
    if (length === 0) {
      one.link.send(Uint8Array.of(at));
      return [at];
    }
    expect(one.link.sendRecord?.([Uint8Array.of(at), new Uint8Array(length).fill(9)], 1 + length)).toBe(true);
    return { record: [at, 9] };
  });
  await expect.poll(() => other.heard).toEqual(sent);
  one.link.close();
  expect(one.link.sendRecord?.([Uint8Array.of(1)], 1)).toBe(false);
  await other.closed;
});

test('what a record defers runs after promises, and an endless chain of it lets timers fire', async () => {
  const { port1, port2 } = new MessageChannel();
  const { link, closed } = listenTo(port1);
  const order: string[] = [];
  const note = async (name: string): Promise<void> => {
    for (let hop = 0; hop < 10; hop++) await undefined;
    order.push(name);
  };
  const chain = (): void => {
    if (order.includes('timer')) link.close();
    else systemClock.defer(chain);
  };
  const onRecord = (): void => {
    systemClock.defer(() => void note('promise of a deferred call'));
    systemClock.defer(() => {
      order.push('deferred call');
      systemClock.after(10, () => order.push('timer'));
      chain();
    });
    void note('promise of the record');
  };
  messagePortLink(port2, { onRecord, onFrame: () => {}, onClosed: () => {} });
  link.sendRecord?.([Uint8Array.of(1)], 1);
  await closed;
  expect(order).toEqual(['promise of the record', 'promise of a deferred call', 'deferred call', 'timer']);
});

test.each([
  { point: 'in a record', second: [] },
  { point: 'before its knock', second: [{ record: [2, 3] }] },
])('of a thread that is terminated $point, the whole records arrive', async ({ point, second }) => {
  const { port1, port2 } = new MessageChannel();
  const { heard, closed, link } = listenTo(port1);
  const worker = new Worker(new URL('../threads/dying-writer.mjs', import.meta.url), {
    workerData: { port: port2, point },
    transferList: [port2],
  });
  // The pump has to be asleep, or the second record would need no knock.
  while (heard.length === 0) await once(port1, 'message');
  await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
  link.send(Uint8Array.of(0));
  await once(worker, 'message');
  await worker.terminate();
  await closed;
  expect(heard).toEqual([{ record: [1] }, ...second, { hasThreadEnded: true }]);
});

test('each end sees how long ago the other gave a sign of life, and is not woken by it', async () => {
  const { port1, port2 } = new MessageChannel();
  const one = listenTo(port1);
  const other = listenTo(port2);
  const ageMs = (): number | undefined => other.link.signsOfLife?.ageMs();
  expect(ageMs()).toBeUndefined();
  one.link.send(Uint8Array.of(1));
  await expect.poll(() => other.heard).toEqual([[1]]);
  await expect.poll(ageMs).toBeGreaterThan(20);
  const before = ageMs();
  one.link.signsOfLife?.give();
  expect(ageMs()).toBeLessThan(before as number);
  expect(other.heard).toEqual([[1]]);
  one.link.close();
  await other.closed;
});

test('the same holds for a port that never became a link', async () => {
  const { port1, port2 } = new MessageChannel();
  const { heard, closed } = listenTo(port2);
  closePort(port1);
  await closed;
  expect(heard).toEqual([{ hasThreadEnded: false }]);
});

test.each(['process.exit(1)', 'throw new Error("nobody catches this")', 'for (;;);'])(
  'a thread that ends in %s has ended for all to see',
  async (code) => {
    const { port1, port2 } = new MessageChannel();
    const { heard, closed } = listenTo(port1);
    const script = `
      const { port } = require('node:worker_threads').workerData;
      port.on('message', () => {});
      port.postMessage(Uint8Array.of(7));
      setTimeout(() => { ${code} }, 1);`;
    const workerData = { port: port2 };
    const worker = new Worker(script, { eval: true, workerData, transferList: [port2], stderr: true });
    worker.on('error', () => {});
    if (code.startsWith('for')) {
      await once(port1, 'message');
      await worker.terminate();
    }
    await closed;
    expect(heard).toEqual([[7], { hasThreadEnded: true }]);
  },
);

test('a frame and a record that is too large for the ring both ring the bell of the receiver', async () => {
  const { port1, port2 } = new MessageChannel();
  const { link, closed } = listenTo(port1);
  listenTo(port2);
  await once(port1, 'message');
  const bytes = () => new Uint8Array(70_000);
  for (const send of [() => link.send(bytes()), () => link.sendRecord?.([bytes()], 70_000)]) {
    threadPump.bell.fill(0);
    send();
    expect(threadPump.bell[0]).toBe(bellBits.posted);
  }
  link.close();
  await closed;
});
