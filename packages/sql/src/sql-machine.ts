/** State machines whose state is an SQLite database. */

import { oldGenerationLimit } from '@quorate/cluster/platform/thread-memory';
import { Ambient } from '@quorate/consensus/ambient';
import { createMachine, sqlCreateKey, thrownBy } from '@quorate/consensus/state/app-machine';
import { pagedKey } from '@quorate/consensus/state/machine-extensions';
import { chainOf } from '@quorate/consensus/state/machine-versions';
import type { Paged, PagedUpgrade } from '@quorate/consensus/state/paged';
import type { Marks } from '@quorate/consensus/state/pages/page-format';
import { type PageStore, pageBytes } from '@quorate/consensus/state/pages/page-store';
import { drained, fixed } from '@quorate/consensus/state/state-bytes';
import {
  type CommandContext,
  defineStateMachine,
  type NotYet,
  type StateMachine,
  type StateMachineDefinition,
  type StateMachineOptions,
} from '@quorate/consensus/state-machine';
import { CodedError, optionInvalid } from '@quorate/core';
import { commandAddsData, trialContext } from './adds-data.ts';
import {
  type Budget,
  budgetOf,
  budgets,
  entryLimits,
  revisesSql,
  type SqlLimits,
  wakePausesMs,
} from './engine/limits.ts';
import { SqlError } from './engine/sql-error.ts';
import { disconnect } from './engine/transaction.ts';
import { digestWith } from './engine/values.ts';
import { EntryBudget } from './entry-budget.ts';
import { trySchema } from './migrations/guarded-schema.ts';
import { requireSynchronous, type Sql, SqlState } from './sql-state.ts';

/** The options of {@link defineSqlMachine}. */
export interface SqlMachineOptions extends Omit<StateMachineOptions, 'migrate'> {
  /** Brings the database from `previous`, or from nothing, to this version. It must be deterministic, like `apply`. */
  schema?(sql: Sql): unknown;
}

/** The methods of an SQL state machine. `apply`, `wake` and `countFrom` each run in a transaction. */
export type SqlMachine<Command, Query, Result, Answer> = Pick<
  StateMachine<Command, Query, Result, Answer, CommandContext>,
  'apply' | 'query' | 'wakeAtMs' | 'wake' | 'countFrom'
> & {
  /** Raises the limits for this command. It must depend on the command alone, and cannot use `sql`. */
  limitsOf?(command: Command): SqlLimits | undefined;
  /**
   * Whether to reject this command when space is short. It cannot use `sql`. By default, or for undefined, the leader
   * tries the command without keeping its changes, and accepts it if it only reads, deletes and drops.
   */
  addsData?(command: Command): boolean | undefined;
};

type Machine = StateMachine<unknown, unknown, unknown, unknown>;

export interface BuiltInOptions extends SqlMachineOptions {
  /** Replaces methods of the machine, for calls that are not one transaction each. */
  wrap?(plain: Machine, state: SqlState): Partial<Machine>;
}

type Version = BuiltInOptions & { create(sql: Sql): SqlMachine<unknown, unknown, unknown, unknown> };

/** By the `create` of a definition, which its copies share. */
const versions = new WeakMap<object, Version>();

/**
 * Defines a state machine that keeps all of its state in SQLite. A command that throws is rolled back.
 *
 * @param create called again for every command and query, so that no state can survive in its variables
 * @throws CodedError `ERR_OPTION_INVALID`
 */
export function defineSqlMachine<Command, Query = never, Result = void, Answer = Result>(
  options: SqlMachineOptions,
  create: (sql: Sql) => SqlMachine<Command, Query, Result, Answer | NotYet>,
): StateMachineDefinition<Command, Query, Result, Answer> {
  const { previous, schema } = options;
  if (previous !== undefined && !versions.has(previous?.create))
    throw optionInvalid('previous', previous, 'what defineSqlMachine returned for the version before');
  if (schema !== undefined && typeof schema !== 'function')
    throw optionInvalid('schema', schema, 'a function');
  if ('migrate' in options) throw optionInvalid('migrate', options.migrate, 'none; use the option schema');
  const createBlank = (group = 0): Machine => {
    requireHeap();
    return buildBlank(chainOf(definition), group);
  };
  const definition: StateMachineDefinition = defineStateMachine(
    options,
    Object.assign(createBlank, { [sqlCreateKey]: true }),
  );
  versions.set(definition.create, { ...options, create });
  return definition as StateMachineDefinition<Command, Query, Result, Answer>;
}

/** Two arbitrary times in different minutes of one day. */
const probesMs = [1_800_000_000_000, 1_800_000_061_001] as const;

/**
 * A new group runs its schemas before its log has a time, so the replicas cannot agree on the clock. Schemas that read the
 * clock or chance are therefore tried with two different values, and may not store them.
 */
function buildBlank(steps: readonly StateMachineDefinition[], group: number): Machine {
  const build = (ambient?: Ambient) => {
    const state = new VersionedState();
    // The digest seeds random(), so groups with the same history get different values.
    state.pages.marks = { digest: group, timeMs: 0 };
    return { state, machine: ambient?.run(() => state.build(steps)) ?? state.build(steps) };
  };
  if (steps.every((step) => versionOf(step).schema === undefined)) return build().machine;
  const [one, other] = probesMs.map((timeMs) => new Ambient('schema', { position: 0, timeMs }));
  const first = build(one);
  if (!one?.wasRead) return first.machine;
  const { state, machine } = build();
  // This is not thrown, because a group with a snapshot does not need the schemas.
  if (first.state.contents() !== build(other).state.contents())
    state.schemaFailure ??= new CodedError(
      'ERR_MODULE_INVALID',
      'in a new group, schema() would store another time or random number on each replica: use a constant, or store the value in a command',
      { method: 'schema' },
    );
  return machine;
}

class VersionedState extends SqlState implements Paged {
  #version: Version | undefined;

  /** If earlier versions were dropped, the schemas may need their tables. That matters only to a group without a snapshot. */
  build(steps: readonly StateMachineDefinition[]): Machine {
    const hasFirst = steps[0]?.version === 1;
    const remedy = hasFirst
      ? 'Nothing was changed'
      : 'For a new group, the oldest schema must begin with an empty database';
    try {
      return this.upgrade({ steps, countFrom: 0, remedy }, budgets.upgradeTrial);
    } catch (error) {
      if (hasFirst || this.fault !== undefined) throw error;
      this.schemaFailure = error;
      this.#version = steps.map(versionOf).at(-1) as Version;
      return this.#machineOf(this.#version);
    } finally {
      // A node also builds machines only to check them, and never releases those.
      disconnect(this.pages);
    }
  }

  /** Equal for two blank states if their tables are. */
  contents(): string {
    if (this.schemaFailure !== undefined) return '';
    try {
      return `${this.#digestOfRows(0)} ${this.read(() => this.sql.run('select sql from sqlite_schema').rows)}`;
    } finally {
      disconnect(this.pages);
    }
  }

  followLevel(level: number, group: number): void {
    const { marks, tickets } = this.pages;
    // An open transaction has to commit by the rules under which its statements have run.
    if (level === marks.level || !revisesSql(level) || tickets.length > 0) return;
    this.pages.marks = {
      ...marks,
      level,
      digest: marks.timeMs === 0 ? this.#digestOfRows(group) : marks.digest,
    };
  }

  /** The first schema runs before the log names a level, so its digest covers its text. This one replaces that. */
  #digestOfRows(group: number): number {
    const rowsOf = (text: string) => this.sql.run(text).rows.flat();
    const selects = `select format('select * from "%w" limit 1000', name) from sqlite_schema where type = 'table' and rootpage > 0`;
    try {
      return this.read(() =>
        rowsOf(selects).reduce<number>(
          (digest, select) => rowsOf(String(select)).reduce(digestWith, digest),
          group,
        ),
      );
    } catch {
      // Every replica reaches the same limit, and a fault stops this one.
      return group;
    }
  }

  advanceTo(timeMs: number): void {
    const { marks } = this.pages;
    if (revisesSql(marks.level) && timeMs > marks.timeMs) this.pages.marks = { ...marks, timeMs };
  }

  get isWakePaused(): boolean {
    const { marks } = this.pages;
    try {
      return marks.failedWake !== undefined && pausedUntilMs(marks, this.#dueAtMs()) !== undefined;
    } catch {
      return true;
    }
  }

  #dueAtMs(): number | undefined {
    return this.read(() => this.#version?.create(this.sql).wakeAtMs?.());
  }

  beginBatch(): void {
    this.pages.budget = new EntryBudget();
  }

  upgrade(upgrade: PagedUpgrade, budget: Budget = budgets.ample): Machine {
    const machine = this.#upgrade(upgrade, (change) => this.write(change, { budget }));
    this.pages.marks = { ...this.pages.marks, failedWake: undefined };
    this.#version = upgrade.steps.map(versionOf).at(-1);
    return machine;
  }

  bytesChangedBy(commands: readonly unknown[], firstPosition: number): number {
    const trial = new TrialPages(this.pages);
    for (const [at, command] of commands.entries()) {
      if (trial.changedBytes > entryLimits.changedBytes) break;
      const context = trialContext(this, firstPosition + at);
      try {
        const budget = budgetOf(this.#version?.create(this.sql).limitsOf?.(command));
        this.tryWrite(
          () => this.#version?.create(this.sql).apply(command, context),
          budget,
          trial,
          context.position,
        );
      } catch {
        // The command changes nothing, and reports its error when it is applied.
      }
    }
    disconnect(trial);
    return trial.changedBytes;
  }

  tryUpgrade(upgrade: PagedUpgrade): void {
    this.#upgrade(upgrade, (change) => this.tryWrite(change, budgets.upgradeTrial), trySchema);
  }

  #upgrade(
    { steps, countFrom, remedy }: PagedUpgrade,
    transact: (change: () => void) => void,
    runSchema: typeof trySchema = (sql, schema) => requireSynchronous(schema(sql)),
  ): Machine {
    const chain = steps.map(versionOf);
    let running = chain.at(-1) as Version;
    const machine = this.#machineOf(running);
    try {
      transact(() => {
        for (running of chain) {
          runSchema(this.sql, (sql) => running.schema?.(sql));
          if (countFrom > 0) running.create(this.sql).countFrom?.(countFrom);
        }
      });
      return machine;
    } catch (error) {
      const { version } = running;
      const line = `${thrownBy('schema', error, `version ${version}`).message}. ${remedy}`;
      throw (
        this.fault ??
        new CodedError('ERR_MODULE_INVALID', line, { method: 'schema', version }, { cause: error })
      );
    }
  }

  #machineOf({ create, wrap }: Version): Machine {
    const { sql } = this;
    this.getsOrderedValues = 'getsOrderedValues' in create;
    const saving = {
      digest: () => this.pages.marks.digest,
      snapshot: () => fixed(drained(this.pages.image(new Uint8Array(0)))),
      restore: (saved: unknown) => this.restore(saved as AsyncIterable<Uint8Array>),
    };
    // This checks the app's own methods, which the wrappers below would hide.
    const sample = createMachine({ create: () => withSaving(create(sql), saving) });
    const hasLimits = 'limitsOf' in sample;
    const budgetFor = (command: unknown): Budget =>
      budgetOf(hasLimits ? create(sql).limitsOf?.(command) : undefined);
    const machine: Machine = {
      ...saving,
      apply: (command, context: CommandContext) => {
        const { budget: entry = new EntryBudget() } = this.pages;
        const { position, timeMs } = context;
        const budget = budgetFor(command);
        return this.write(() => entry.admit(() => create(sql).apply(command, context)), {
          position,
          timeMs,
          budget,
        });
      },
      query: (query) => this.query(() => create(sql).query(query)),
      addsData: (command) => {
        return (
          create(sql).addsData?.(command) ??
          commandAddsData(this, budgetFor(command), (checked, context) =>
            create(checked).apply(command, context),
          )
        );
      },
    };
    if (sample.countFrom)
      machine.countFrom = (floor) => {
        const budget = revisesSql(this.pages.marks.level) ? budgets.indivisible : budgets.call;
        if (this.schemaFailure === undefined) this.write(() => create(sql).countFrom?.(floor), { budget });
      };
    if (sample.wakeAtMs) {
      machine.wakeAtMs = () => {
        const dueAtMs = this.#dueAtMs();
        return pausedUntilMs(this.pages.marks, dueAtMs) ?? dueAtMs;
      };
      machine.wake = (context) => wakeOrPause(this, context.leaseTimeMs, () => create(sql).wake?.(context));
    }
    return Object.assign({}, machine, wrap?.(machine, this), { [pagedKey]: this });
  }
}

function withSaving(methods: object, saving: Pick<Machine, 'digest' | 'snapshot' | 'restore'>): Machine {
  const own = Object.keys(saving).find((name) => name in Object(methods));
  if (own === undefined) return Object.assign(Object.create(methods ?? null), saving);
  throw new Error(
    `an SQL state machine cannot have ${own}(), because its whole state must be in the database`,
  );
}

function versionOf(definition: StateMachineDefinition): Version {
  const version = versions.get(definition.create);
  if (version !== undefined) return version;
  const line = `version ${definition.version} follows an SQL state machine, so it must be made with defineSqlMachine too`;
  throw new CodedError('ERR_MODULE_INVALID', line, {});
}

const heapMiBMin = 128;

/**
 * The result limit has to be the same on all replicas, whatever their heaps. A node that could not hold such a result
 * would die in the command, and again at each replay.
 * @throws CodedError ERR_MODULE_INVALID
 */
function requireHeap(): void {
  const heapMiB = Math.round(oldGenerationLimit() / 2 ** 20);
  if (heapMiB >= heapMiBMin) return;
  const line = `SQL needs a heap of at least ${heapMiBMin} MiB, and this node has ${heapMiB} MiB: restart it with a higher --max-old-space-size`;
  throw new CodedError('ERR_MODULE_INVALID', line, { heapMiB });
}

/** The pages of a database with changes that are never kept. */
class TrialPages implements PageStore {
  readonly pageBytes = pageBytes;
  count: number;
  readonly #base: PageStore;
  readonly #changed = new Map<number, Uint8Array>();

  constructor(base: PageStore) {
    this.#base = base;
    this.count = base.count;
  }

  get changedBytes(): number {
    return this.#changed.size * pageBytes;
  }

  read(number: number): Uint8Array {
    return this.#changed.get(number) ?? this.#base.read(number);
  }

  write(number: number, bytes: Uint8Array): void {
    while (this.count < number) this.#changed.set(this.count++, new Uint8Array(pageBytes));
    if (this.count === number) this.count++;
    this.#changed.set(number, new Uint8Array(bytes));
  }
}

/** When the pause ends. Undefined if there is none, or a command has removed the deadlines that were due at the failure. */
function pausedUntilMs({ failedWake }: Marks, dueAtMs: number | undefined): number | undefined {
  const isPaused = failedWake !== undefined && typeof dueAtMs === 'number' && dueAtMs <= failedWake.atMs;
  return isPaused ? failedWake.atMs + failedWake.pauseMs : undefined;
}

/** A failed `wake` is rolled back, so its deadline stays due. From level 4 on it pauses, instead of running for every entry. */
function wakeOrPause(state: SqlState, atMs: number, wake: () => void): void {
  const { pages } = state;
  const { level, failedWake } = pages.marks;
  if (!revisesSql(level)) return state.write(wake);
  try {
    state.write(wake, { budget: budgets.indivisible });
    pages.marks = { ...pages.marks, failedWake: undefined };
  } catch (error) {
    const { first, afterLimit, max } = wakePausesMs;
    const min = error instanceof SqlError && error.code === 'SQLITE_LIMIT' ? afterLimit : first;
    const pauseMs = Math.min(max, Math.max(min, 2 * (failedWake?.pauseMs ?? 0)));
    pages.marks = { ...pages.marks, failedWake: { atMs, pauseMs } };
    throw error;
  }
}
