/**
 * Bugs that Quorate once had, each planted by taking out its fix, and one for each check of the app's data. Each has a
 * seed and its plan in `planted-seeds.json`.
 */
import type { Taken } from '../../../../services/src/format/job-messages.ts';
import { queueCommandKind } from '../../../../services/src/format/queue-messages.ts';
import { method, type Removal, rule } from '../../../../simulation/test/guards/removal.ts';
import type { Plan } from '../../../src/commands/sim/lifecycle/plan.ts';

/** A search tries only plans with these choices. Without a drill, a lasting fault or slow work, it omits the drills. */
export interface PlantedBug extends Partial<Plan> {
  readonly bug: string;
  readonly removals: readonly Removal[];
  /** The violation that the seed reports. */
  readonly red: RegExp;
}

/** Only the stamps ignore the other clocks. Expiry compared them before the fix too. */
function stampsWithOwnClock(): readonly Removal[] {
  let isStamping = false;
  return [
    method('consensus/src/replica/wall-time/log-time.ts#LogTime#stampMs', (stampMs) => (self) => {
      isStamping = true;
      const ms = stampMs.call(self);
      isStamping = false;
      return ms;
    }),
    method(
      'consensus/src/replica/wall-time/clock-comparison.ts#ClockComparison#read',
      (read) => (self, peers) => read.call(self, isStamping ? [] : peers),
    ),
  ];
}

/**
 * The rule of 0.6.0: while a worker holds a suspect on trial, or one has the next turn, all its tasks form a group that
 * shrinks with the losses. Its commands are rewritten to those of that release.
 */
function suspectsLimitAllTasks(): Removal {
  type Held = { readonly losses: number; readonly sinceMs: number };
  const workers = new WeakMap<
    object,
    Map<number, { slots: number; next: number; held: Map<number, Held> }>
  >();
  return method(
    'services/src/client/service-group.ts#ServiceGroup#propose',
    (propose) => async (self, command, options) => {
      if (command[0] !== queueCommandKind.workBeside) return propose.call(self, command, options);
      const [, lease, reports, wanted, idle, queues, skipped] = command;
      const byLease = workers.get(self) ?? new Map();
      const worker = byLease.get(lease) ?? { slots: idle, next: 0, held: new Map() };
      workers.set(self, byLease.set(lease, worker));
      for (const [job, , , news] of reports) if (news[0] !== 'progress') worker.held.delete(job);
      const isOnTrial = (sinceMs: number, losses: number) =>
        self.clock.nowMs() - sinceMs < 10_000 * 2 ** (losses - 2);
      const held: Held[] = [...worker.held.values()];
      const onTrial = held.filter(({ sinceMs, losses }) => isOnTrial(sinceMs, losses));
      const lossesMax = Math.max(1, worker.next, ...onTrial.map(({ losses }) => losses));
      const size = Math.max(1, Math.floor(worker.slots / 4 ** (lossesMax - 1)));
      const room = size - held.filter(({ sinceMs }) => isOnTrial(sinceMs, lossesMax)).length;
      const count = lossesMax < 2 ? wanted : Math.max(0, Math.min(wanted, room));
      if (count < wanted) await new Promise((resolve) => self.clock.after(100, resolve));
      const former = [
        queueCommandKind.workApart,
        lease,
        reports,
        count,
        idle,
        queues,
        skipped,
        lossesMax,
        true,
      ];
      const taken: Taken = await propose.call(self, former, options);
      for (const { 0: job, 8: losses = 0 } of taken.assignments)
        worker.held.set(job, { losses, sinceMs: self.clock.nowMs() });
      worker.next = taken.suspect?.[0] ?? 0;
      return taken;
    },
  );
}

/** A write in the form of version 1 ends the open transaction instead of waiting. Here it does neither. */
function writesOutOfTurn(): readonly Removal[] {
  let isPlain = false;
  return [
    method('sql/src/transactions/writer-queue.ts#WriterQueue#apply', (apply) => (self, command, context) => {
      const { op, ...write } = command;
      isPlain = op === 'write';
      return apply.call(self, isPlain ? write : command, context);
    }),
    rule(
      'sql/src/transactions/tickets.ts#ticketsAfter',
      (ticketsAfter) =>
        (tickets, ...given) =>
          isPlain ? tickets : ticketsAfter(tickets, ...given),
    ),
  ];
}

export const plantedBugs: readonly PlantedBug[] = [
  {
    bug: 'the first state machine comes into force without the log',
    removals: [
      rule(
        'consensus/src/state/machine-versions.ts#firstVersionOf',
        (firstVersionOf) => (record, newest, isBlank) => {
          let oldest = newest;
          while (oldest.previous !== undefined) oldest = oldest.previous;
          return firstVersionOf(record, newest, isBlank) || oldest.version;
        },
      ),
    ],
    way: 'machines',
    red: /the option stateMachine is missing/,
  },
  {
    bug: 'the health ignores a broken link between followers',
    removals: [rule('cluster/src/monitoring/failure-tolerance.ts#brokenLinks', () => () => [])],
    way: 'machines',
    lastingFault: 'oneWay',
    red: /the health is ok although nothing gets from/,
  },
  {
    bug: 'the health ignores a slow disk',
    removals: [method('cluster/src/node/log-watch.ts#LogWatch#problems', () => () => [])],
    lastingFault: 'slowDisk',
    red: /the health .* although each sync of/,
  },
  {
    bug: 'the health ignores a full disk',
    removals: [method('cluster/src/node/disk-guard.ts#DiskGuard#check', () => () => ({}))],
    lastingFault: 'fullDisk',
    red: /the health .* although the disk of \w+ is full/,
  },
  {
    bug: 'a member keeps writing to a deleted log',
    removals: [method('cluster/src/node/log-watch.ts#LogWatch#requireFile', () => async () => undefined)],
    lastingFault: 'deletedDisk',
    red: /the health .* although the data of \w+ is deleted/,
  },
  {
    bug: 'the health ignores a full heap',
    removals: [method('cluster/src/node/memory/memory-guard.ts#MemoryGuard#check', () => () => ({}))],
    way: 'machines',
    lastingFault: 'memory',
    red: /the health is ok although the heap/,
  },
  {
    bug: 'a member is not followed to its new address',
    removals: [
      method('cluster/src/node/network/member-address.ts#MemberAddress#failedAt', () => () => undefined),
    ],
    way: 'machines',
    red: /is stuck: .*(is unreachable at|accepts no connections)/,
  },
  {
    bug: 'a restart forgets how far the disks of the other members were',
    removals: [method('cluster/src/node/network/peers-file.ts#PeersFile#read', () => async () => undefined)],
    way: 'machines',
    red: /the rejection of \w+ is stuck: the health is ok/,
  },
  {
    bug: 'recover reads only one survivor',
    removals: [
      rule(
        'cluster/src/maintenance/move/recover.ts#recover',
        (recover) => (directory, out, options) => recover(directory, out, { ...options, others: [] }),
      ),
    ],
    way: 'machines',
    red: /recover finds no replica/,
  },
  {
    bug: 'one wrong clock sets the date of entries',
    removals: stampsWithOwnClock(),
    way: 'etcd',
    red: /got a date that is \d+ ms in the future/,
  },
  {
    bug: 'a job fails because an old worker lacks its task',
    removals: [
      method(
        'services/src/state/queue/queue-table.ts#QueueTable#report',
        (report) => (self, ticket, news) => {
          if (news[0] !== 'invalid') return report.call(self, ticket, news);
          const { isOfWorker: _, ...failure } = news[1];
          return report.call(self, ticket, ['invalid', failure]);
        },
      ),
    ],
    way: 'etcd',
    red: /job-\d+ has failed: .* cannot be loaded/,
  },
  {
    bug: 'suspects hold up all other jobs',
    removals: [suspectsLimitAllTasks()],
    features: ['killedWorkers'],
    red: /a job without losses has waited/,
  },
  {
    bug: 'a canary upgrades a shared directory while older processes run',
    removals: [method('consensus/src/state/machine-view.ts#MachineView#holdOn', () => () => undefined)],
    way: 'shared-directory',
    red: /exits with .*an upgrade cannot be rolled back/,
  },
  {
    bug: 'a snapshot restores only the keys that expire',
    removals: [
      method('services/src/state/key-table.ts#KeyTable#add', (add) => (self, row) => {
        const [, , , , expiresAtMs] = row;
        if (expiresAtMs !== undefined) add.call(self, row);
      }),
    ],
    way: 'one-process',
    red: /acknowledged at [\d.]+ s, is lost/,
  },
  {
    bug: 'an exclusive lock is granted like a shared one',
    removals: [
      rule(
        'services/src/state/grant-rule.ts#mayJoinHolders',
        () => (wanted, held) => held === undefined || wanted.mode === held.mode,
      ),
    ],
    way: 'shared-directory',
    red: /the lock had TWO HOLDERS/,
  },
  {
    bug: 'a time to live is stored in seconds and read as milliseconds',
    removals: ['put', 'putAll'].map((name) =>
      method(
        `services/src/state/keys/key-commands.ts#KeyCommands#${name}`,
        (put) => (self, keys, values, ttlMs) =>
          put.call(self, keys, values, ttlMs && Math.ceil(ttlMs / 1_000)),
      ),
    ),
    way: 'shared-directory',
    red: /expiring-\d+, .* has expired early/,
  },
  {
    bug: 'a message that two couriers deliver is accepted twice',
    removals: [
      method(
        'services/src/actors/replicated/mail.ts#Mail#accept',
        (accept) => (self, from, origin, rows) =>
          accept.call(self, from, `${origin} ${self.lastNumber}`, rows),
      ),
    ],
    way: 'etcd',
    red: /of transfer-\d+ was received twice/,
  },
  {
    bug: 'a delivery of several messages drops the first',
    removals: [
      method(
        'services/src/actors/replicated/mail.ts#Mail#accept',
        (accept) => (self, from, origin, rows) =>
          accept.call(self, from, origin, rows.length > 1 ? rows.slice(1) : rows),
      ),
    ],
    way: 'etcd',
    red: /the payment .* has arrived in place of/,
  },
  {
    bug: 'an entry in flight counts although its actor has changed',
    removals: [rule('services/src/actors/replicated/effects.ts#tagOf', () => () => 0)],
    way: 'etcd',
    red: /transfer-\d+, .* is lost|the payment .* has arrived in place of/,
  },
  {
    bug: 'the replicas accept an idempotency key twice',
    removals: [rule('services/src/actors/replicated/key-rules.ts#mayRepeatKey', () => () => false)],
    way: 'postgres',
    features: ['keyedCalls'],
    red: /keyedCall-\d+ has (got two different answers|taken effect \d+ times)/,
  },
  {
    bug: 'a run that only reads the time keeps the tag of its actor',
    removals: [method('services/src/actors/proposer/draft.ts#Draft#renewTag', () => () => undefined)],
    way: 'postgres',
    features: ['auctions'],
    red: /the time of auction-\d+ has gone back/,
  },
  {
    bug: 'a message whose handler has thrown is dropped',
    removals: [
      method(
        'services/src/actors/proposer/draft.ts#Draft#markFailed',
        () => (self, actor, number) => self.markHandled(actor, number),
      ),
    ],
    features: ['catalog'],
    red: /the payment .* has arrived in place of|payments from .* have arrived|product-\d+ is pending/,
  },
  {
    bug: 'old code adds its defaults to a migrated actor',
    removals: [method('services/src/actors/migrations.ts#Migrations#describeLack', () => () => undefined)],
    features: ['catalog'],
    red: /code with 0 migrations reads product-\d+ as ".*price0,0/,
  },
  {
    bug: 'old code stores a failure for the timer of a migrated actor',
    removals: [
      method('services/src/actors/proposer/entry-plan.ts#EntryPlan#addTimers', (run) => (self, id) => {
        self.draft.peek(id).obstacle = undefined;
        run.call(self, id);
      }),
    ],
    features: ['catalog'],
    red: /the timer of product-\d+ is overdue/,
  },
  {
    bug: 'a dormant actor misses the defaults of the release that it slept through',
    removals: [
      method(
        'services/src/actors/migrations.ts#Migrations#convert',
        (convert) => (self, actor, warn) =>
          convert.call(self, { ...actor, defaults: { at: () => undefined } }, warn),
      ),
    ],
    features: ['catalog'],
    red: /migrations\[1\] failed .* "fee1"/,
  },
  {
    bug: 'a plain SQL write does not wait for the open transaction',
    removals: writesOutOfTurn(),
    features: ['sqlBank'],
    red: /the balances in SQL differ from the transfers/,
  },
  {
    bug: 'replace skips the fill',
    removals: [
      method(
        'cluster/src/membership/hand-over.ts#HandOvers#fill',
        (fill) =>
          async (self, ...given) =>
            self.unfilled.size > 0 ? self.unfilled.clear() : fill.call(self, ...given),
      ),
    ],
    drill: 'relyOnReplacement',
    red: /recover finds no copy of/,
  },
  {
    bug: 'a change may leave no quorum',
    removals: [
      rule(
        'cluster/src/groups/epoch-order.ts#requireVoters',
        (requireVoters) => (next) => requireVoters(next, []),
      ),
    ],
    drill: 'crashAnyMember',
    red: /a call has failed after a change that would leave no quorum/,
  },
  {
    bug: 'the lease lasts 1,000 times too long',
    removals: [
      rule(
        'consensus/src/format/clock-bound.ts#leaseMsOf',
        (leaseMsOf) => (tuning) => 1_000 * leaseMsOf(tuning),
      ),
    ],
    drill: 'askDeposedLeader',
    red: /has served a stale read/,
  },
  {
    bug: 'a restore reuses fencing tokens',
    removals: [method('services/src/state/services-state.ts#ServicesState#countFrom', () => () => undefined)],
    way: 'etcd',
    red: /the token of the lock did NOT GROW/,
  },
  {
    bug: 'the heap guard never rejects',
    removals: [rule('consensus/src/replica/memory/memory-gate.ts#fitsInMemory', () => () => true)],
    drill: 'fillHeap',
    red: /has run out of memory/,
  },
  {
    bug: 'recover does not retire its source',
    removals: [
      rule(
        'cluster/src/membership/cluster-directory.ts#retire',
        (retire) => async (fileSystem, directory, identity, retirement) =>
          retirement.by === 'recover' ? undefined : retire(fileSystem, directory, identity, retirement),
      ),
    ],
    drill: 'relyOnReplacement',
    red: /the source of a recovery has/,
  },
  {
    bug: 'the health ignores lag',
    removals: [method('cluster/src/monitoring/replica-lag.ts#LagWatch#lag', () => () => new Map())],
    drill: 'outrunFollower',
    red: /a call has failed after the health was ok/,
  },
  {
    bug: 'a repair ignores memory',
    removals: [
      // Without a reservation, the node would still drop a copy that fills it.
      method('cluster/src/node/copy-watch.ts#CopyWatch#mayContinue', () => () => true),
      method('cluster/src/groups/room-reservations.ts#RoomReservations#reserve', () => async () => undefined),
    ],
    drill: 'crowdShards',
    red: /a call has failed while the shards of a lost member fit nowhere.*not enough memory/,
  },
  {
    bug: 'an SQL transaction commits without its turn',
    removals: [
      method('sql/src/transactions/writer-queue.ts#WriterQueue#requireTurn', () => (_, { turn }) => ({
        position: turn,
        timeMs: 0,
      })),
    ],
    features: ['sqlBank'],
    red: /the balances in SQL differ from the transfers/,
  },
  {
    bug: 'an actor that leaves the heap is not written',
    removals: [
      method(
        'services/src/actors/replicated/pages/busy-rows.ts#BusyRows#add',
        (add) => (self, id, row) => self.get(id) === undefined && add.call(self, id, row),
      ),
      // Its place keeps the former state. An empty one would fail the first read, without any check.
      method(
        'services/src/actors/replicated/pages/tree.ts#Tree#set',
        (set) => (self, key, value) => !(key[0] === 'a' && value === '') && set.call(self, key, value),
      ),
    ],
    way: 'one-process',
    features: ['catalog'],
    red: /changed a migrated actor|product-\d+ is pending/,
  },
  {
    bug: 'handlers run in the thread of the node',
    removals: [method('consensus/src/handlers/handler-pool.ts#HandlerPool#add', () => () => undefined)],
    slowWork: 'handlers',
    red: /beside slow handlers/,
  },
  {
    bug: 'a state machine does not pause between commands',
    removals: [
      method(
        'consensus/src/format/outcomes.ts#CommandRun#resume',
        (resume) => (self, apply, _isOver, level) => resume.call(self, apply, undefined, level),
      ),
    ],
    slowWork: 'commands',
    red: /beside slow commands/,
  },
  {
    bug: 'a leader admits work that it cannot apply soon',
    removals: [method('consensus/src/replica/flow/admission.ts#Admission#offer', () => () => 'admitted')],
    slowWork: 'statements',
    red: /a write after the overload has/,
  },
];
