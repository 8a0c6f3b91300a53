/** The pump loses no wake-up, keeps deferred calls in order, and lets the event loop run. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { bellBits, markFilled, Pump, ringBell } from '../src/async/pump.ts';

/** A pump on an event loop that the test runs by hand. Its first slice has just begun. */
function setUp(pollMs = 0) {
  const time = { nowMs: 0, onRead: (): unknown => undefined };
  const parking = { count: 0, meanwhile: (): unknown => undefined };
  const ticks: (() => void)[] = [];
  const immediates: (() => void)[] = [];
  const pump = new Pump(
    {
      nowMs() {
        time.onRead();
        return time.nowMs;
      },
      afterPromises: (run) => void ticks.push(run),
      afterIo: (run) => void immediates.push(run),
      block(bell, ms) {
        parking.count++;
        parking.meanwhile();
        if (bell[0] === 0) time.nowMs += ms;
      },
    },
    pollMs,
  );
  const runTicks = (): void => {
    while (ticks.length > 0) ticks.shift()?.();
  };
  const knock = (): void => {
    pump.wake();
    runTicks();
  };
  const turn = (): void => {
    for (const run of immediates.splice(0)) {
      run();
      runTicks();
    }
  };
  /** @returns a function that sends a message, which the inbox calls, and says whether a knock is needed */
  const addSender = () => {
    const state = new Int32Array(1);
    const messages: (() => void)[] = [];
    const take = (): void => {
      for (const message of messages.splice(0)) message();
    };
    pump.add({ state, take });
    return (message: () => void, bell = pump.bell): boolean => {
      messages.push(message);
      return markFilled(state, bell);
    };
  };
  knock();
  turn();
  return { pump, parking, time, ticks, immediates, runTicks, knock, turn, addSender };
}

test('it polls after many short waits, and stops after one that was in vain', () => {
  const { time, knock, addSender } = setUp(0.2);
  const send = addSender();
  const exchange = (): number => {
    const beganMs = time.nowMs;
    expect(send(() => undefined)).toBe(true);
    knock();
    return time.nowMs - beganMs;
  };
  let [lateAtMs, lateTaken] = [Number.POSITIVE_INFINITY, 0];
  time.onRead = () => {
    time.nowMs += 0.001;
    if (time.nowMs < lateAtMs) return;
    lateAtMs = Number.POSITIVE_INFINITY;
    expect(send(() => lateTaken++)).toBe(false);
  };
  for (let count = 1; count < 32; count++) expect(exchange()).toBeLessThan(0.01);
  lateAtMs = time.nowMs + 0.1;
  expect(exchange()).toBeCloseTo(0.3, 1);
  expect(lateTaken).toBe(1);
  expect(exchange()).toBeLessThan(0.01);
});

test('a message, what it defers and what arrives meanwhile need one knock and no turn of the loop', () => {
  const { pump, immediates, knock, addSender } = setUp();
  const [first, second] = [addSender(), addSender()];
  const order: string[] = [];
  const knocks = [
    first(() =>
      pump.defer(() => {
        knocks.push(second(() => order.push('second message')));
        pump.defer(() => order.push('deferred again'));
      }),
    ),
    first(() => order.push('first message')),
  ];
  knock();
  expect(order).toEqual(['first message', 'second message', 'deferred again']);
  expect([knocks, immediates]).toEqual([[true, false, false], []]);
  expect([first(() => {}), second(() => {})]).toEqual([true, true]);
});

test('a sender that dies before its knock does not keep the others from knocking', () => {
  const { addSender } = setUp();
  const [dying, other] = [addSender(), addSender()];
  expect([dying(() => {}), other(() => {})]).toEqual([true, true]);
});

test('endless deferred work stops after 3 ms, and knocks do not continue it before the loop has turned', () => {
  const { pump, time, knock, turn, addSender } = setUp();
  const work = (): void => {
    if (++time.nowMs < 100) pump.defer(work);
  };
  addSender()(() => pump.defer(work));
  knock();
  expect(time.nowMs).toBe(3);
  knock();
  expect(time.nowMs).toBe(3);
  turn();
  expect(time.nowMs).toBe(6);
});

test('a deferred call that throws does not stop those after it', () => {
  const { pump, runTicks, knock, addSender } = setUp();
  let hasRun = false;
  addSender()(() => {
    pump.defer(() => {
      throw new Error('deferred');
    });
    pump.defer(() => {
      hasRun = true;
    });
  });
  expect(knock).toThrow('deferred');
  runTicks();
  expect(hasRun).toBe(true);
});

test('in any interleaving, every message is taken and deferred calls run in their order', () => {
  const action = fc.constantFrom('send 0', 'send 1', 'defer', 'defer twice', 'time', 'loop', 'loop', 'knock');
  fc.assert(
    fc.property(fc.array(action, { maxLength: 200, size: 'max' }), (actions) => {
      const { pump, time, ticks, immediates, addSender } = setUp();
      const senders = [addSender(), addSender()];
      const ran: number[] = [];
      let [knocks, untaken, deferred] = [0, 0, 0];
      const defer = (depth: number): void => {
        const number = deferred++;
        pump.defer(() => {
          ran.push(number);
          if (depth > 1) defer(depth - 1);
        });
      };
      const message = (): void => {
        untaken--;
        defer(2);
      };
      const perform = (action: string): void => {
        if (action.startsWith('send')) {
          untaken++;
          if (senders[Number(action.at(-1))]?.(message)) knocks++;
        } else if (action.startsWith('defer')) defer(action === 'defer' ? 1 : 2);
        else if (action === 'time') time.nowMs += 2;
        else if (ticks.length > 0) ticks.shift()?.();
        else if (action === 'loop') immediates.shift()?.();
        else if (knocks > 0) {
          knocks--;
          pump.wake();
        }
        // A thread that is back in its event loop has a knock coming for whatever it has not taken.
        if (ticks.length === 0 && untaken > 0) expect(knocks).toBeGreaterThan(0);
      };
      for (const action of actions) perform(action);
      while (ticks.length + immediates.length + knocks > 0) perform(knocks > 0 ? 'knock' : 'loop');
      expect(untaken).toBe(0);
      expect(ran).toEqual(Array.from({ length: deferred }, (_, number) => number));
    }),
  );
});

test('sleep does not count towards a slice, but a flood of knocks still lets the loop turn', () => {
  const { time, immediates, knock, addSender } = setUp();
  const send = addSender();
  const turnsDue = [1, 2, 3].map(() => {
    time.nowMs += 100;
    send(() => time.nowMs++);
    knock();
    return immediates.length;
  });
  expect(turnsDue).toEqual([0, 0, 1]);
});

describe('parking', () => {
  /** The pump has had 16 waits of `apartMs`. If it is going to park, it does so in the next turn. */
  function afterStream(apartMs = 1, isAllowed = true) {
    const scene = setUp();
    const send = scene.addSender();
    if (isAllowed) scene.pump.allowParking();
    for (let count = 0; count < 16; count++) {
      scene.time.nowMs += apartMs;
      send(() => undefined);
      scene.knock();
    }
    return { ...scene, send, beganMs: scene.time.nowMs };
  }

  test('a stream needs no knocks, and timers get their turn within 5 ms', () => {
    const { parking, time, send, turn, immediates, beganMs } = afterStream();
    let taken = 0;
    parking.meanwhile = () => {
      time.nowMs += 1.4;
      expect(time.nowMs - beganMs).toBeLessThan(5);
      expect(send(() => taken++)).toBe(false);
    };
    turn();
    expect([taken, immediates.length]).toEqual([3, 1]);
  });

  test('the message of a sender that dies before it rings is taken after 2 ms', () => {
    const { parking, time, send, turn, beganMs } = afterStream();
    let takenAfterMs: number | undefined;
    const unheardBell = new Int32Array(new SharedArrayBuffer(4));
    parking.meanwhile = () => send(() => (takenAfterMs = time.nowMs - beganMs), unheardBell);
    turn();
    expect(takenAfterMs).toBe(2);
  });

  test('a posted frame sends the thread to its event loop at once', () => {
    const { pump, parking, time, turn, immediates, beganMs } = afterStream();
    parking.meanwhile = () => ringBell(pump.bell, bellBits.posted);
    turn();
    expect([parking.count, time.nowMs, immediates.length]).toEqual([1, beganMs, 1]);
  });

  test('the end of a stream costs one wait, and senders knock again', () => {
    const { parking, send, turn, immediates } = afterStream();
    turn();
    turn();
    expect([parking.count, immediates, send(() => undefined)]).toEqual([1, [], true]);
  });

  test.each([
    ['one core, it parks at once', 0],
    ['several cores, it polls before it parks', 0.2],
  ])('on %s', (_, pollMs) => {
    const { pump, parking, time, addSender, knock, turn } = setUp(pollMs);
    const send = addSender();
    time.onRead = () => (time.nowMs += 0.001);
    for (let count = 0; count < 31; count++) {
      send(() => undefined);
      knock();
    }
    pump.allowParking();
    knock();
    const beganMs = time.nowMs;
    let parkedAfterMs: number | undefined;
    parking.meanwhile = () => (parkedAfterMs ??= time.nowMs - beganMs);
    turn();
    expect(parkedAfterMs).toBeCloseTo(pollMs, 1);
  });

  test('a short timer does not wait for a parked thread', () => {
    const { pump, parking, turn } = afterStream();
    pump.noteTimer(1);
    turn();
    expect(parking.count).toBe(0);
  });

  test('ten calls a second with four quick messages each never make it park', () => {
    const { parking, time, send, knock, turn } = afterStream(100);
    for (let count = 0; count < 500; count++) {
      time.nowMs += count % 5 === 0 ? 100 : 0.3;
      send(() => undefined);
      knock();
      turn();
    }
    expect(parking.count).toBe(0);
  });

  test('a thread that may not block never parks', () => {
    const { parking, turn } = afterStream(1, false);
    turn();
    expect(parking.count).toBe(0);
  });
});
