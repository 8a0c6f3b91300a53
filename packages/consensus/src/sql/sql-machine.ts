/** State machines whose state is an SQLite database. */
import { CodedError, optionInvalid } from '@quorate/core';
import { createMachine, sqlCreateKey, thrownBy } from '../replication/state/app-machine.ts';
import { chainOf } from '../replication/state/machine-versions.ts';
import { type Paged, type PagedUpgrade, pagedKey } from '../replication/state/paged.ts';
import { drained, fixed } from '../replication/state/state-bytes.ts';
import {
  type CommandContext,
  defineStateMachine,
  type NotYet,
  type StateMachine,
  type StateMachineDefinition,
  type StateMachineOptions,
} from '../replication/state-machine.ts';
import { commandAddsData, trialContext } from './adds-data.ts';
import { type Budget, budgetOf, budgets, entryLimits, revisesSql, type SqlLimits } from './engine/limits.ts';
import { disconnect } from './engine/transaction.ts';
import { digestWith } from './engine/values.ts';
import { EntryBudget } from './entry-budget.ts';
import { requireHeap } from './heap.ts';
import { trySchema } from './migrations/guarded-schema.ts';
import { requireSynchronous, type Sql, SqlState } from './sql-state.ts';
import { TrialPages } from './trial-pages.ts';
import { pausedUntilMs, wakeOrPause } from './wake-pause.ts';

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
    const state = new VersionedState();
    // The digest seeds random(), so groups with the same history get different values.
    state.pages.marks = { digest: group, timeMs: 0 };
    return state.build(chainOf(definition));
  };
  const definition: StateMachineDefinition = defineStateMachine(
    options,
    Object.assign(createBlank, { [sqlCreateKey]: true }),
  );
  versions.set(definition.create, { ...options, create });
  return definition as StateMachineDefinition<Command, Query, Result, Answer>;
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
