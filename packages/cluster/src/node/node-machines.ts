/** The state machines of the named groups, in the thread of a node. `hosts/local/node-modules.ts` is the app's side. */

import { describeVersion, logsEffects } from '@quorate/consensus/format/effects-version';
import { foundingLevel, newestLevel } from '@quorate/consensus/format/level';
import type { MachineMessage, NodeArgument } from '@quorate/consensus/format/node-message';
import type { HandlerPool } from '@quorate/consensus/handlers/handler-pool';
import { createMachine, createsSql } from '@quorate/consensus/state/app-machine';
import {
  limitUpgrades,
  servedVersionsOf,
  upgradeHolds,
  versionsOf,
} from '@quorate/consensus/state/machine-versions';
import { asStateMachineDefinition, type StateMachineDefinition } from '@quorate/consensus/state-machine';
import type { LoadOptions } from '@quorate/core/internal';
import { actorsKey, type GuestsMessage, levelKey } from '../format/guest-versions.ts';
import { realPlatform } from '../platform/platform.ts';
import type { NodeLoader } from './node-loader.ts';

/** @throws CodedError ERR_MODULE_INVALID */
export async function loadMachine(
  module: string,
  options?: LoadOptions,
  loader: NodeLoader = realPlatform,
): Promise<StateMachineDefinition> {
  return asStateMachineDefinition((await loader.loadModule(module, options))['default'], module);
}

export class NodeMachines {
  /** The URLs by key. */
  readonly #modules: Map<string, string>;
  /** Of the modules that have been loaded, by key. */
  readonly #versions = new Map<string, readonly number[]>();
  readonly #waiting = new Map<string, ((module: string) => void)[]>();
  readonly #startedVersions: NodeArgument['startedVersions'];
  readonly #isShared: boolean;
  readonly #loader: NodeLoader;
  readonly #handlers: HandlerPool | undefined;
  /** The keys under which each module runs here, by URL. */
  readonly #keysOf = new Map<string, Set<string>>();
  readonly #trials = new WeakMap<StateMachineDefinition, Promise<unknown>>();
  #guests: GuestsMessage | undefined;

  constructor(
    {
      stateMachines,
      startedVersions,
      guestSocket,
    }: Pick<NodeArgument, 'stateMachines' | 'startedVersions' | 'guestSocket'>,
    loader: NodeLoader,
    handlers?: HandlerPool,
  ) {
    this.#handlers = handlers;
    this.#loader = loader;
    this.#isShared = guestSocket !== undefined;
    this.#modules = new Map(stateMachines);
    this.#startedVersions = startedVersions;
  }

  /** Loads a module for the replicas of this node. @throws CodedError ERR_MODULE_INVALID */
  async loadUrl(module: string, options?: LoadOptions, key = ''): Promise<StateMachineDefinition> {
    const definition = await loadMachine(module, options, this.#loader);
    this.#handlers?.add(module, definition);
    const started = this.#startedVersions?.get(module);
    if (started !== undefined) limitUpgrades(definition, started);
    const keys = (this.#keysOf.get(module) ?? new Set<string>()).add(key);
    this.#keysOf.set(module, keys);
    if (this.#isShared) upgradeHolds.set(definition, (...versions) => this.#holdOn([...keys], ...versions));
    return definition;
  }

  /** Waits until the key has a module, which may be never. @throws CodedError ERR_MODULE_INVALID */
  async load(key: string): Promise<StateMachineDefinition> {
    return this.loadUrl(this.#modules.get(key) ?? (await this.#supplied(key)), undefined, key);
  }

  keys(): readonly string[] {
    return [...this.#modules.keys()];
  }

  moduleOf(key: string): string | undefined {
    return this.#modules.get(key);
  }

  /** Null if the key has no module, or one that cannot be loaded. */
  async versionsOf(key: string): Promise<readonly number[] | null> {
    if (!this.#modules.has(key)) return null;
    const versions = await this.load(key).then(versionsOf, () => null);
    this.#versions.set(key, versions ?? []);
    return versions;
  }

  /** See `ReplicaExtras.canRun`. */
  canRun(key: string, version: number): boolean | undefined {
    if (!this.#modules.has(key)) return false;
    const known = this.#versions.get(key);
    if (known === undefined) void this.versionsOf(key);
    return known?.includes(version);
  }

  async receive(message: MachineMessage): Promise<readonly number[] | undefined> {
    if (message.type === 'try-machine') {
      const definition = await loadMachine(message.module, {}, this.#loader);
      await this.#try(definition);
      return servedVersionsOf(definition);
    }
    const { key, module } = message;
    this.#modules.set(key, module);
    for (const resolve of this.#waiting.get(key) ?? []) resolve(module);
    this.#waiting.delete(key);
    return undefined;
  }

  /** See `ReplicaExtras.guestsLevel`. */
  get guestsLevel(): number {
    if (!this.#isShared) return newestLevel;
    const levels = this.#guests?.guests.map(
      ([, versions]) => new Map(versions).get(levelKey) ?? foundingLevel,
    );
    return levels === undefined ? foundingLevel : Math.min(newestLevel, ...levels);
  }

  noteGuests(message: GuestsMessage): void {
    if (message.number > (this.#guests?.number ?? 0)) this.#guests = message;
  }

  /**
   * An SQL schema may run for longer than the app waits before it asks again. If each question ran it, they would pile
   * up, and no answer would ever be in time.
   */
  #try(definition: StateMachineDefinition): Promise<unknown> {
    const trial = this.#trials.get(definition) ?? (async () => void createMachine(definition))();
    if (createsSql(definition.create)) this.#trials.set(definition, trial);
    return trial;
  }

  /** A guest that already lacks the version in force has nothing to lose. */
  #holdOn(keys: readonly string[], from: number, to: number): string | undefined {
    if (this.#guests === undefined) return 'the other processes of the directory are not known yet';
    const older = this.#guests.guests.filter(([, versions]) =>
      keys.some((key) => {
        // A guest may open a group of the app later, with any version. The format of its actors is that of its release.
        const ofRelease = logsEffects(from) ? new Map(versions).get(actorsKey) : undefined;
        const version = new Map([['', 0], ...versions]).get(key) ?? ofRelease ?? from;
        return version >= from && version < to;
      }),
    );
    if (older.length === 0) return undefined;
    const names = older
      .slice(0, 8)
      .map(([name]) => name)
      .join(', ');
    return `every process of the directory needs ${describeVersion(to)}, but these run an earlier release or have not opened the group: ${names}. Reload them, with the module of a named group in the option stateMachines`;
  }

  #supplied(key: string): Promise<string> {
    const waiting = this.#waiting.get(key) ?? [];
    this.#waiting.set(key, waiting);
    return new Promise((resolve) => waiting.push(resolve));
  }
}
