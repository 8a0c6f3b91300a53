// @module-tag slow
/** No command that a proposer accepts, and no query, damages the state of the services or of durable actors. */

import { inspect } from 'node:util';
import type { StateMachineDefinition } from '@quorate/consensus';
import type { Prepared } from '@quorate/consensus/state/effects';
import { builtInKey, checkCommandKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import { expect, test } from 'vitest';
import { fuzzRandom, misshapen, mutations, oddTypedValues } from '../../../core/test/wire/fuzzing.ts';
import { packHead } from '../../src/actors/indexes/index-head.ts';
import { type ActorQuery, actorCommandKind as actorKind } from '../../src/actors/message.ts';
import type { ActorMachine } from '../../src/actors/replicated/machine.ts';
import { writeCommand } from '../../src/format/command-batch.ts';
import { failureOf } from '../../src/format/job-messages.ts';
import { type Command, commandKind as kind, type Query } from '../../src/format/message.ts';
import { callVersions } from '../../src/format/versions.ts';
import { defineDurableActor } from '../../src/index.ts';
import { verifiedServices } from '../../src/machine.ts';
import { account } from '../actors/bank.ts';

/** Runs entries on one state machine, as a replica would. */
class Replica {
  readonly machine: ActorMachine;
  readonly #context = { position: 1, timeMs: 0, leaseTimeMs: 0, random: () => 0, notify: () => undefined };
  readonly #stamp = { ms: 1_000, isAgreed: true };
  readonly #proposer = {
    clock: { nowMs: () => 0, after: () => ({ cancel() {} }) },
    random: fuzzRandom('tags'),
    warn() {},
    bytesMax: 2 ** 24,
  };

  constructor(definition: StateMachineDefinition) {
    this.machine = definition.create() as ActorMachine;
  }

  accepts(command: unknown): boolean {
    return !(outcomeOf(() => this.machine[checkCommandKey](command)) instanceof Error);
  }

  /** Without commands, it is a wake. Only `apply` may throw. */
  run(...given: unknown[]): unknown[] {
    const { effects } = this.machine[builtInKey];
    const entry = effects?.prepare(given, { ...this.#proposer, stamp: this.#stamp }) as Exclude<
      Prepared,
      string
    >;
    const isWake = given.length === 0;
    this.machine[wallTimeKey].advance(this.#stamp, this.#context, isWake);
    effects?.store(entry?.effects, this.#context, isWake);
    if (isWake) this.machine.wake?.(this.#context);
    return (entry?.commands ?? given).map((one) =>
      outcomeOf(() => this.machine.apply(one as never, this.#context)),
    );
  }

  /** A deadline that stays due would make the leader write entries without end. */
  passTime(ms: number): void {
    this.#context.leaseTimeMs += ms;
    this.#stamp.ms += ms;
    const isSettled = () =>
      (this.machine.wakeAtMs?.() ?? Number.POSITIVE_INFINITY) > this.#context.leaseTimeMs &&
      this.machine[wallTimeKey].wakeAtMs() > this.#stamp.ms;
    for (let wakes = 0; !isSettled(); wakes++) {
      if (wakes === 100) throw new Error('a deadline stays due');
      this.run();
    }
  }

  async saved(): Promise<Buffer> {
    const chunks = [];
    for await (const chunk of this.machine.snapshot() as AsyncIterable<Uint8Array>) chunks.push(chunk);
    return Buffer.concat(chunks);
  }
}

function outcomeOf(call: () => unknown): unknown {
  try {
    return call();
  } catch (error) {
    return error;
  }
}

const isCrash = (outcome: unknown): boolean => outcome instanceof TypeError || outcome instanceof RangeError;

async function* streamOf(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  yield bytes;
}

/** Each round runs all commands in order with one of them changed, and then a changed form of each query. */
async function fuzzMachine(
  definition: StateMachineDefinition,
  commands: readonly unknown[],
  queries: readonly unknown[],
  rounds: number,
): Promise<void> {
  const random = fuzzRandom('commands');
  const seen = { accepted: 0, rejected: 0 };
  const failures = new Set<string>();
  const judge = new Replica(definition);
  expect(commands.filter((command) => !judge.accepts(command))).toEqual([]);
  for (let round = 0; seen.accepted < rounds; round++) {
    const at = round % commands.length;
    const odd = misshapen(commands[at], random, oddTypedValues);
    if (!judge.accepts(odd)) {
      seen.rejected += 1;
      continue;
    }
    seen.accepted += 1;
    try {
      const replica = new Replica(definition);
      for (const command of commands.slice(0, at)) replica.run(command);
      replica.run(odd);
      const saved = await replica.saved();
      const restored = new Replica(definition);
      await restored.machine.restore(streamOf(saved));
      for (const query of queries)
        outcomeOf(() => replica.machine.query(misshapen(query, random, oddTypedValues) as never));
      if (!saved.equals(await replica.saved())) throw new Error('a query has changed the state');
      for (const one of [replica, restored]) {
        const crash = commands
          .slice(at + 1)
          .flatMap((command) => one.run(command))
          .find(isCrash);
        if (crash !== undefined) throw crash;
        one.passTime(3_600_000);
      }
      if (replica.machine.digest?.() !== restored.machine.digest?.())
        throw new Error('a restored replica differs');
    } catch (cause) {
      failures.add(`${inspect(odd, { depth: 9, breakLength: 200 })}: ${cause}`);
    }
  }
  expect([...failures]).toEqual([]);
  expect(seen.rejected).toBeGreaterThan(0);
}

const lease = 1;
const reads = { keys: [['absent', 0, 5_000]], ranges: [['r/', null, 'r/z', 0, 1, true, [5_000]]] } as const;
const writes = [['w1', 1, lease], ['w2'], ['w3', 'text', 0, 500]] as const;
const wish = {
  space: 'lock',
  name: 'l',
  mode: 'semaphore',
  count: 1,
  lockDelayMs: 10,
  waits: true,
  value: 1,
} as const;
const terms = { key: 'job', module: 'task.js', retries: 1, lease, hash: '' };
const queueTerms = ['q', 'task.js', 0, 1, 10, 100, 0, 1_000] as const;
const order = (id: string) => [id, '', 1, 0, 0, queueTerms] as const;
const [job, queuedJob] = [2, 4];
const batch: unknown[] = [];
writeCommand([kind.put, 'b', 1, { lease }], batch);
writeCommand([kind.acquire, lease, 3, wish], batch);
writeCommand([kind.commit, reads, writes.slice(0, 2), {}], batch);

const serviceCommands: readonly Command[] = [
  [kind.layOut, { shards: 1, replicas: null }],
  [kind.grant, 1_000],
  [kind.openJob, terms, [1, 2, 3]],
  [kind.openTimedJob, { ...terms, key: 'id "a"', lease: 0, hash: 'h' }, [1], 500],
  [kind.enqueue, [order('one'), order('two')]],
  [kind.submit, job, 3, [4], 0],
  [kind.work, lease, [], 3],
  [
    kind.work,
    lease,
    [
      [job, 0, 1, ['complete', 1, [['put', 1]]]],
      [job, 1, 1, ['fail', failureOf('no')]],
    ],
    1,
  ],
  [kind.workOn, lease, [[job, 2, 1, ['progress', 1]]], 2, 2, ['q']],
  [kind.commitWithJobs, { completion: [queuedJob, 0, 1, ['complete', 1, []]] }, [kind.commit, reads, [], {}]],
  [kind.workApart, lease, [[job, 2, 1, ['progress', 2]]], 1, 1, ['q'], ['other.js'], 1, false],
  [kind.workBeside, lease, [[job, 2, 1, ['progress', 2]]], 1, 1, ['q'], ['other.js'], 1, 'watch'],
  [kind.workExcept, lease, [[job, 2, 1, ['release']]], 1, 1, null, ['other.js']],
  [kind.commitWithJobs, { orders: [order('three')] }, [kind.commit, reads, writes, {}]],
  [kind.enqueueFrom, 'outbox', [1], [order('four')]],
  [kind.enqueueAwaited, 'outbox', [2], [['five', 'awaited', 1, 10, 0, queueTerms]]],
  [kind.enqueueLocal, 'outbox', [3], [['six', 'awaited', 1, 10, 0, queueTerms]]],
  [kind.reserveQueue, 'reserved'],
  [kind.configureQueue, 'q', { concurrency: 2, rateLimit: [5, 100], paused: false }],
  [
    kind.schedule,
    { name: 'often', hash: 'h', timing: 60_000, terms: queueTerms, input: 1, delayMs: 0, runAtMs: 0 },
  ],
  [
    kind.schedule,
    {
      name: 'cron',
      hash: 'h',
      timing: ['* * * * *', 'UTC'],
      terms: queueTerms,
      input: 1,
      delayMs: 0,
      runAtMs: 0,
    },
  ],
  [kind.planTick, 'cron', 'h', 1_000, 60_000],
  [kind.changeJob, 'two', 'cancel'],
  [kind.changeJobs, 'q', 'cancelled', 'retry', [0, 99]],
  [kind.releaseJob, 'five'],
  [kind.replaceModule, 'task.js', 'other.js'],
  [kind.unschedule, 'cron'],
  [kind.suspendJobs],
  [kind.resumeJob, job],
  [kind.limitHistory, { changesMax: 20, bytesMax: 5_000 }],
  [kind.put, 'a', 1, { ifRevision: 0, lease, leases: [lease] }],
  [kind.putAll, ['p/a', 'p/b'], [1, Uint8Array.of(0x91, 1)]],
  [kind.putExpiring, 'e', 1, {}, 500],
  [kind.putAllExpiring, ['f', 'g'], [1, 2], 500],
  [kind.increment, 'n', 2, 500],
  [kind.acquire, lease, 1, wish],
  [kind.acquire, lease, 2, wish],
  [kind.attend, lease],
  [kind.batch, batch],
  [kind.secondBatch, [...batch, kind.increment, 'n', 1, null]],
  [kind.release, lease, 1],
  [kind.writeNode, '/a/b', 1, { lease }],
  [kind.deleteNode, '/a/b', {}],
  [kind.writeSmallFile, reads, 'file', 'manifest', Uint8Array.of(1), 1_000],
  [kind.claim, [1, 1], [['a'], ['p/'], ['c']]],
  [kind.asClaimant, [1, 1], [kind.put, 'c', 1]],
  [kind.unclaim, [1, 1]],
  [kind.reserve, 'z/', true],
  [kind.prepare, [1, 7], [2], reads, writes],
  [kind.decide, [1, 7], true, { lock: ['l', 1] }],
  [kind.finish, [1, 7], true],
  [kind.forget, [1, 7]],
  [kind.commit, reads, writes, {}],
  [kind.delete, 'a', {}],
  [kind.deletePrefix, 'p/', null],
  [kind.trimHistory, 'kv', 5],
  [kind.renew, lease],
  [kind.endJob, job],
  [kind.revoke, lease],
];

const serviceQueries: readonly Query[] = [
  ['get', 'a', 1],
  ['getAll', ['a', 'e']],
  ['list', 'p/', null, false, 2, true, true],
  ['scan', ['p/', 'p/a', null, true, false, 5], false, 1],
  ['count', '', null, false],
  ['listShare', '', null, 2],
  ['size'],
  ['isQueueOpen', 'q'],
  ['layout'],
  ['transaction', [1, 7]],
  ['turn', [1, 1], true],
  ['rollCall', lease],
  ['unfinished', 0],
  ['oldest'],
  ['validate', reads, { lease }, true],
  ['position', 'kv', ''],
  ['changes', 'kv', '', 1],
  ['changesOf', 'names', ['/', false], 0, 100],
  ['progress', 'kv', 0, 5],
  ['locks', '', null],
  ['grants', lease, 0],
  ['hasRequest', lease, 2],
  ['holders', 'l', null],
  ['sequencer', '/a', 'shared', 1],
  ['node', '/a/b'],
  ['children', '/a', null],
  ['jobEvents', job, 0],
  ['queuedTasks'],
  ['smallBlock', 'name'],
  ['holdSmallBlock', 'name', ['file']],
  ['endedJobs', [job]],
  ['job', 'one'],
  ['jobs', 'q', 'waiting', 0, 10],
  ['finishedJobs', ['one']],
  ['outcomes', 'outbox', [1]],
  ['unmarkedJobs', 'outbox', [1]],
  ['readyJobs', ['q']],
  ['waitingModule', ['other.js']],
  ['nextSuspect', ['q'], ['other.js']],
  ['isHeldBack', ['q'], ['other.js'], 1],
  ['unservedQueues'],
  ['hasJobsExcept', ['q'], ['other.js']],
  ['queues'],
  ['schedules', null],
  ['unplannedTicks'],
  ['queues', ['', 1]],
];

test('the services survive a malformed form of each command and query', async () => {
  const kinds = new Set([...serviceCommands, ...serviceQueries].map(([first]) => String(first)));
  expect(kinds).toEqual(new Set(Object.keys(callVersions)));
  await fuzzMachine(verifiedServices, serviceCommands, serviceQueries, mutations / 25);
});

const call = (method: string, ...args: unknown[]) => [actorKind.call, 'a', method, args];
const row = ['x', 'left', 'a', 0, 'freeze', Uint8Array.of(0x91, 0xc2), null, null, 0];

const indexHead = packHead({
  name: 'one',
  status: 1,
  since: 0,
  scanned: 0,
  secret: 's',
  round: 0,
  from: '',
  usedDefaults: [],
  openedWith: 0,
  deletedAt: 0,
  unusedHours: 0,
  countedAtMs: 0,
});
const everything = ['', '\xff'];

const actorCommands = [
  [actorKind.identify, 'left', 'origin'],
  call('credit', 1),
  [actorKind.keepingCall, 'a', 'credit', [1], 0, 'key', 'print'],
  [actorKind.loggedKeyedCall, 0, null, 'a', 'key', 'print'],
  [actorKind.keepingCall, 'a', 'credit', [1], 0, 'key', 'print'],
  [actorKind.keepingCall, 'a', 'credit', [1], 0, 'kept', 'print'],
  call('payInterestAt', 5_000),
  call('work', 'input'),
  call('ask', 'right', 'b', 'credit', 1),
  [actorKind.accept, 'right', 'other', [[1, row]], { count: 1, bytes: 1 }],
  [actorKind.hold, 'right', [['b', 'x', false]]],
  [actorKind.reportFailure, 'right', 1, 'failed'],
  [actorKind.confirm, 'right', 1, 'by'],
  [actorKind.dropMessage, 2],
  [actorKind.dropRelayed, 1, 'by'],
  [actorKind.settleJob, 1, [1, 'done'], 'by', { count: 1, bytes: 1 }],
  [actorKind.forgetJob, 1],
  [
    actorKind.changeIndexes,
    { heads: [['identity', null, indexHead]], actors: [['a', 1, [Uint8Array.of(1, 2, 0, 1, 2, 0)]]] },
  ],
  [actorKind.repair, 'new', 0, Uint8Array.of(0x80), 0, 7],
  call('credit', 1),
];

const actorQueries: Record<ActorQuery[0], unknown[]> = {
  get: ['a', 1, true],
  list: ['', '', true],
  outbox: [],
  outboxCreatedAt: [],
  turn: ['a'],
  awaited: [0],
  settler: [1],
  backlog: ['right'],
  name: [],
  outgoing: ['right', 0],
  entries: ['a', 'posts', '', '\xff', false, 10],
  indexes: [],
  index: [
    {
      identity: 'identity',
      prefix: '',
      whole: everything,
      rest: everything,
      isReverse: false,
      limit: 5,
      countMax: 5,
    },
  ],
  unindexed: [{ from: '', below: 1, recordsIn: ['identity'] }],
  inspect: ['a'],
  counts: [],
  messages: [0, { id: 'a', isStuck: false }],
};

const versioned = defineDurableActor({
  version: 1,
  state: { count: 0 },
  timers: { interest: ({ state }) => void state.count++ },
  methods: {
    credit: ({ state }) => ++state.count,
    payInterestAt: ({ setTimer }, atMs: number) => setTimer('interest', atMs),
  },
});

test.each([
  ['with', versioned],
  ['without', account],
])(
  'durable actors %s a version survive a malformed form of each command and query',
  async (_, definition) => {
    expect(new Set(actorCommands.map(([first]) => first))).toEqual(new Set(Object.values(actorKind)));
    const queries = Object.entries(actorQueries).map(([name, fields]) => [name, ...fields]);
    await fuzzMachine(definition as StateMachineDefinition, actorCommands, queries, mutations / 50);
  },
);
