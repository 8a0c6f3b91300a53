// @module-tag slow
/** Buffers, handlers that block, and the end of a program, on real threads. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual, promisify } from 'node:util';
import { runInNewContext } from 'node:vm';
import { MessageChannel } from 'node:worker_threads';
import { ActorSystem, defineActor, silentLog, transfer } from '@quorate/core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { isTurnOf } from './ci-sample.ts';

const moduleOf = (name: string): URL => new URL(`./threads/${name}.mjs`, import.meta.url);
const url = moduleOf('computer');
const timeoutMs = 60_000;
const invalid = (text: string) => ({ code: 'ERR_VALUE_INVALID', message: expect.stringContaining(text) });
const sharedFlags = (): Int32Array => new Int32Array(new SharedArrayBuffer(8));

let system: ActorSystem;
const askAt = (address: string, ...call: unknown[]) => system.local.ref(address).ask(call, { timeoutMs });

beforeAll(async () => {
  system = await ActorSystem.start({ nodes: ['a', 'b', 'far'], log: silentLog });
  for (const node of ['a', 'far', 'app']) await system.spawn(`${node}/one`, url);
  await system.pool('pool', url, { nodes: ['a', 'b'] });
  await system.setLink({ from: 'app', to: 'far', delayMs: [1, 2], duplicateRate: 1 });
});
afterAll(() => system.stop());

describe.each([
  ['to an actor', ['a/one']],
  ['through a pool', ['app/pool']],
  ['from a worker through a pool', ['a/one', 'app/pool']],
  ['over a faulty link', ['far/one']],
])('memory that is sent %s', (_, [first = '', second]) => {
  const ask = (...call: unknown[]) =>
    second === undefined ? askAt(first, ...call) : askAt(first, 'relay', second, call);

  test.each([0, 8, 4_096, 40_000])('keeps its type, and is copied at the call (%i bytes)', async (length) => {
    const make = () => {
      const { buffer } = Uint8Array.from({ length }, (_, at) => at % 100);
      const views = [Uint8Array, Uint8ClampedArray, Float32Array, BigInt64Array].map(
        (View) => new View(buffer),
      );
      return { buffer, views, more: [new DataView(buffer), Buffer.from(buffer)] };
    };
    for (const wrap of [
      (value: object) => value,
      (value: object) => new Map([['é'.repeat(length), value]]),
    ]) {
      const sent = make();
      const reply = ask('echo', wrap(sent));
      new Uint8Array(sent.buffer).fill(0);
      expect(isDeepStrictEqual(await reply, wrap(make()))).toBe(true);
    }
  });

  test('shares its buffer with nothing else', async () => {
    const bytes = new Uint8Array(50_000);
    const views = [3, 100, 20_000, 40_000].map((length) => bytes.subarray(1, 1 + length));
    expect(await ask('layout', ...views)).toEqual(views.map(({ length }) => [0, length]));
  });

  test('is emptied by `transfer` at the call, and cannot be sent again', async () => {
    const arrays = [4, 4, 100_000, 100_000].map((length) => new Uint8Array(length).fill(7));
    const otherView = new Uint8Array(transfer((arrays[0] as Uint8Array).buffer));
    const replies = arrays.map(
      (array, at) => ask('echo', at === 0 ? array : transfer(array)) as Promise<Uint8Array>,
    );
    expect(arrays.map(({ length }) => length)).toEqual([0, 0, 0, 0]);
    expect((await Promise.all(replies)).map((array) => array.lastIndexOf(7))).toEqual([3, 3, 99_999, 99_999]);
    for (const again of [...arrays, otherView])
      await expect(ask('echo', again)).rejects.toMatchObject(invalid('transferred'));
  });

  test('is copied if it cannot be moved alone', async () => {
    const part = new Int16Array([1, 2, 3]).subarray(1);
    const ofWasm = new Uint8Array(
      runInNewContext('new WebAssembly.Memory({ initial: 1 }).buffer') as ArrayBuffer,
    );
    expect(await ask('layout', transfer(part), transfer(ofWasm))).toEqual([
      [0, 4],
      [0, 65_536],
    ]);
    expect([part.length, ofWasm.length]).toEqual([2, 65_536]);
  });

  test('stays shared, and a port moves', async () => {
    const flags = sharedFlags();
    await ask('raise', flags, 1);
    expect(flags[1]).toBe(1);
    const { port1, port2 } = new MessageChannel();
    await ask('greet', port2);
    expect(await once(port1, 'message')).toEqual(['hello']);
    const kept = transfer(new Uint8Array(8));
    await expect(ask('echo', kept, port2)).rejects.toMatchObject(invalid('port'));
    expect(kept).toHaveLength(8);
    port1.close();
  });

  test.each([1, 30, 300, 20_000, 40_000])(
    'keeps half a surrogate pair in a text of %i units',
    async (length) => {
      const texts = [
        '\ud83d'.padStart(length, 'a'),
        '\ude00'.padEnd(length, 'é'),
        '\ufeff\ud83d'.padEnd(length),
      ];
      const sent = texts.map((text) => [text, { [text]: 1 }, new Map([[text, new Set([text])]])]);
      expect(await ask('echo', sent)).toEqual(sent);
    },
  );

  test('is not moved by a message that is invalid or past a limit', async () => {
    const kept = transfer(new Uint8Array(8));
    for (const [rest, text] of [
      [() => {}, 'a function'],
      [Array(1_025).fill(new Float32Array(2 ** 18)), `more than ${2 ** 30}`],
      [Array(2_000).fill('x'.repeat(2 ** 20)), `more than ${2 ** 30}`],
      [Array(2 ** 12).fill(new Uint8Array(2 ** 14)), `more than ${2 ** 26}`],
      [Array.from({ length: 2 ** 15 }, () => transfer(new ArrayBuffer(1))), 'buffers and ports'],
    ] as const)
      await expect(ask('echo', kept, rest)).rejects.toMatchObject(invalid(text));
    expect(kept).toHaveLength(8);
  });
});

test('a reply moves too, but nothing does within a node', async () => {
  const numbers = new Float64Array([1.5]);
  expect([await askAt('a/one', 'give', numbers), await askAt('a/one', 'kept')]).toEqual([numbers, 0]);
  expect(await askAt('app/one', 'give', transfer(numbers))).toBe(numbers);
  expect(numbers).toHaveLength(1);
  expect(() => transfer({ numbers } as never)).toThrow('transfer takes a typed array');
});

test('bytes over shared memory are copied, unless they are passed through `transfer`', async () => {
  const bytes = new Uint8Array(new SharedArrayBuffer(40_000));
  ((await askAt('app/pool', 'give', bytes)) as Uint8Array)[0] = 1;
  ((await askAt('app/pool', 'give', transfer(bytes))) as Uint8Array)[1] = 1;
  expect([bytes[0], bytes[1]]).toEqual([0, 1]);
});

test('messages of all sizes keep their order behind a backlog', async () => {
  const lengths = Array.from({ length: 600 }, (_, at) =>
    at % 97 === 96 ? 40_000 : at % 41 === 40 ? 20_000 : at,
  );
  const arrived: number[] = [];
  await system.pause('a');
  const replies = lengths.map((length) =>
    askAt('a/one', 'echo', Buffer.alloc(length, length)).then((reply) =>
      arrived.push(Buffer.alloc(length, length).equals(reply as Buffer) ? length : -1),
    ),
  );
  await system.resume('a');
  await Promise.all(replies);
  expect(arrived).toEqual(lengths);
});

test('a member that returns a message to its pool returns the buffers too', async () => {
  const pool = await system.pool('returning', url, { nodes: ['a'], concurrency: 3 });
  const make = () => [new Float32Array(20_000).fill(1), Buffer.alloc(40_000, 2), 'x'.repeat(40_000)];
  // The member takes no message while it finishes the first one after the failure of the second.
  const aborting = new AbortController();
  const first = pool.ask(['sleep', timeoutMs], { timeoutMs, signal: aborting.signal }).catch(() => {});
  await expect(askAt(pool.address, 'fail')).rejects.toThrow('a bad input');
  const reply = askAt(pool.address, 'echo', make());
  aborting.abort();
  await first;
  expect(isDeepStrictEqual(await reply, make())).toBe(true);
});

test('progress arrives while its handler computes', async () => {
  const heard = sharedFlags();
  const receive = (): void => {
    Atomics.add(heard, 0, 1);
    Atomics.notify(heard, 0);
  };
  system.local.spawn(
    'progress',
    defineActor(() => ({ receive })),
  );
  expect(await askAt('app/pool', 'report', heard, [1, ...Array(10).fill(15_000), 30_000, 100_000, 1])).toBe(
    true,
  );
});

test('a pool works while the app computes', async () => {
  const flags = sharedFlags();
  const parts = [0, 1].map((at) => askAt('app/pool', 'raise', flags, at));
  expect([0, 1].map((at) => Atomics.wait(flags, at, 0, timeoutMs / 2))).not.toContain('timed-out');
  await Promise.all(parts);
});

test("a pool's ask never runs if it is aborted at once, or right after the reply before it", async () => {
  const pool = await system.pool('single', url, { nodes: ['a'] });
  const flags = sharedFlags();
  for (const isBehind of [false, true]) {
    const before = isBehind && askAt(pool.address, 'echo', 1);
    const aborting = new AbortController();
    const asked = pool.ask(['raise', flags, 0], { timeoutMs, signal: aborting.signal });
    await before;
    aborting.abort();
    await expect(asked).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  }
  await system.stopActor(pool);
  expect(flags[0]).toBe(0);
});

test('a signal ends a wait, and `interruptAfterMs` an endless loop', async () => {
  const failures: unknown[] = [];
  onTestFinished(system.on('actor-restarting', (failure) => failures.push(failure)));
  for (const [name, options] of [
    ['sleep', {}],
    ['spin', { interruptAfterMs: 0 }],
  ] as const) {
    const pool = await system.pool(name, url, { nodes: ['b'], ...options });
    await expect(pool.ask([name, 3_600_000], { timeoutMs: 50 })).rejects.toMatchObject({
      code: 'ERR_ASK_TIMEOUT',
    });
    expect(await askAt(pool.address, 'echo', 'next')).toBe('next');
  }
  expect(failures).toEqual([]);
});

test('a restarted node serves while another thread is blocked', async () => {
  const flags = sharedFlags();
  const blocked = askAt('a/one', 'block', flags);
  await expect.poll(() => Atomics.load(flags, 0), { timeout: timeoutMs }).toBe(1);
  const pool = await system.pool('restarted', url, { nodes: ['b'] });
  const isDown = new Promise((resolve) => system.on('node-down', resolve));
  let isRestarted = false;
  const restarted = system.restart('b').then(() => (isRestarted = true));
  await isDown;
  expect(await askAt(pool.address, 'echo', 'served')).toBe('served');
  expect(isRestarted).toBe(false);
  const relayed = askAt(pool.address, 'relay', 'a/one', ['echo', 'linked']);
  Atomics.store(flags, 1, 1);
  Atomics.notify(flags, 1);
  expect(await Promise.all([relayed, restarted, blocked])).toEqual(['linked', true, undefined]);
});

test('an ask learns why its node has ended', async () => {
  await using small = await ActorSystem.start({ nodes: ['a', 'b', 'c'], heapMiB: 32, log: silentLog });
  const probe = moduleOf('probe');
  const pool = await small.pool('probe', probe, { nodes: ['a'] });
  await expect(pool.ask({ do: 'exhaust' }, { timeoutMs })).rejects.toMatchObject({
    code: 'ERR_STOPPED',
    message: expect.stringMatching(/out-of-memory.*heapMiB is 32/),
  });
  const [b, c] = [await small.spawn('b/probe', probe), await small.spawn('c/probe', probe)];
  await expect(
    b.ask({ do: 'ask', to: c.address, message: { do: 'stray' }, timeoutMs }, { timeoutMs }),
  ).rejects.toThrow('nobody catches this');
  await expect(b.ask({ do: 'exit', code: 3 }, { timeoutMs })).rejects.toThrow('exit with code 3');
});

async function outputOf(program: string): Promise<string> {
  const flags = ['--expose-gc', fileURLToPath(moduleOf(program))];
  return (await promisify(execFile)(process.execPath, flags, { timeout: 280_000 })).stdout;
}

test('with `stopWhenIdle`, a program waits for its calls, stops its actors, and ends', {
  timeout: 300_000,
}, async () => {
  expect(await outputOf('stop-when-idle')).toBe('slept\n0\n1\nERR_OUTCOME_UNKNOWN\nstopped\n');
});

test.runIf(isTurnOf(2))(
  'a million items reach a slow reader in constant memory',
  { timeout: 300_000 },
  async () => {
    const { count, grownBytes } = JSON.parse(await outputOf('long-stream'));
    expect(count).toBe(1e6);
    expect(Math.max(...grownBytes.map(Math.abs))).toBeLessThan(2e6);
  },
);
