/** Proposers on one log without a cluster, so that a test decides which entries are applied, and when. */
import type { StateMachineDefinition } from '@quorate/consensus';
import type { EffectUser, Prepared } from '@quorate/consensus/state/effects';
import { builtInKey, wallTimeKey } from '@quorate/consensus/state/machine-extensions';
import { type Clock, seededRandom } from '@quorate/core';
import {
  type ActorCounts,
  type ActorView,
  decoded,
  actorCommandKind as kind,
} from '../../src/actors/message.ts';
import type { createEffectMachine } from '../../src/actors/replicated/effect-machine.ts';
import { transactionPrefix } from '../../src/actors/transactions.ts';

const context = { position: 1, timeMs: 0, leaseTimeMs: 0, random: () => 0, notify: () => undefined };
export const call = (id: string, method: string, ...args: unknown[]) =>
  [kind.call, id, method, args] as const;
export const transaction = (ids: readonly string[], name: string, ...args: unknown[]) =>
  call(ids[0] as string, transactionPrefix + name, ids, ...args);
export type Machine = ReturnType<typeof createEffectMachine>;
export type Entry = Extract<Prepared, object>;

/** A group with one replica for each definition. */
export class Log {
  readonly machines: Machine[];
  readonly warnings: string[] = [];
  readonly stamp = { ms: 1_000, isAgreed: true };
  readonly random = seededRandom(1);
  readonly warn = (line: string) => this.warnings.push(line);
  clock: Pick<Clock, 'nowMs' | 'after'> = { nowMs: () => 0, after: () => ({ cancel() {} }) };
  bytesMax = 2 ** 24;
  hasRivals = false;

  constructor(definitions: StateMachineDefinition[], name = 'left') {
    this.machines = definitions.map((definition) => definition.create() as Machine);
    this.run([kind.identify, name, name]);
  }

  prepare(proposer: number, ...commands: unknown[]): Entry {
    const effects = this.machines[proposer]?.[builtInKey].effects as EffectUser;
    return (effects.prepare(commands, this) ?? { commands }) as Entry;
  }

  /** @returns the result or the error of each command */
  apply({ effects, commands }: Entry): unknown[] {
    return this.machines.map((machine) => {
      machine[wallTimeKey].advance(this.stamp, context, commands.length === 0);
      machine[builtInKey].effects?.store(effects, context, commands.length === 0);
      return commands.map((command) => {
        try {
          return machine.apply(command as never, context);
        } catch (error) {
          return error;
        }
      });
    })[0] as unknown[];
  }

  /** Without commands, it is a wake. */
  run(...commands: unknown[]): unknown[] {
    return this.apply(this.prepare(0, ...commands));
  }

  ask<Answer>(...query: unknown[]): Answer {
    return this.machines[0]?.query(query as never) as Answer;
  }

  get(id: string): unknown {
    return decoded(this.ask<ActorView>('get', id)[1]);
  }

  get waiting(): number {
    return this.ask<ActorCounts>('counts').waitingMessages;
  }
}
