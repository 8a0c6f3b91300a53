/**
 * Which module a key stands for in this process. The log holds only keys, because paths differ between machines and
 * between releases.
 */

import { databaseKey, newestFormats } from '@quorate/consensus/format/formats';
import { servedVersionsOf } from '@quorate/consensus/state/machine-versions';
import { asStateMachineDefinition, type StateMachineDefinition } from '@quorate/consensus/state-machine';
import { type Clock, optionInvalid } from '@quorate/core';
import { checkName } from '@quorate/core/internal';
import type { GroupMachine, GroupMachines } from '../groups/named-groups.ts';
import { processServices, type ServiceRegistry } from '../groups/service-registry.ts';
import { checkModule } from '../options/options.ts';
import { platformOf } from '../platform/platform.ts';
import type { Host } from './host.ts';

/** The state machine of `Database`. It is loaded only where a database exists. */
export const databaseMachine = {
  key: databaseKey,
  /** The newest. */
  version: newestFormats.database,
  module: new URL('../../../sql/src/database-machine.js', import.meta.url),
} as const;

/**
 * For libraries: makes the state machine in `module` known under `key` to every cluster of this process. The option
 * `stateMachines` of a cluster takes precedence.
 * @throws CodedError `ERR_OPTION_INVALID`, also if the key is already registered for a different module
 */
export function registerStateMachine(key: string, module: URL): void {
  checkName('key', key);
  const { href } = checkModule('module', module);
  requireSameModule('module', key, { known: processServices.all('stateMachine').get(key), href });
  processServices.add({ name: key, stateMachine: href });
}

/** Adds the modules of libraries to the app's own, which take precedence. */
export function withRegistered(
  own: ReadonlyMap<string, string>,
  from = processServices,
): Map<string, string> {
  return new Map([...from.all('stateMachine'), ...own]);
}

type ModuleHost = Pick<Host, 'modules' | 'versionsOf' | 'supply'>;

export class AppModules implements GroupMachines {
  readonly #host: () => ModuleHost;
  readonly #registered: ReadonlyMap<string, string>;
  readonly #supplied: Map<string, string>;
  /** By the URL of the module. */
  readonly #versions = new Map<string, readonly number[]>();

  /** @param modules the option `stateMachines` */
  constructor(modules: ReadonlyMap<string, string>, host: () => ModuleHost, registry: ServiceRegistry) {
    this.#registered = registry.all('stateMachine');
    this.#host = host;
    this.#supplied = withRegistered(modules, registry);
  }

  /** The URLs by key. A key keeps its module for as long as the `Cluster` object lives. */
  get supplied(): ReadonlyMap<string, string> {
    return this.#supplied;
  }

  keys(): readonly string[] {
    return [...new Map([...this.#supplied, ...this.#registered, ...this.#host().modules]).keys()];
  }

  /** Gives the nodes the modules that were registered after the start, without waiting for an `openGroup` in this process. */
  supplyRegistered(): void {
    for (const [key, href] of this.#registered) if (!this.#supplied.has(key)) this.#supply(key, href);
  }

  resolve(key: string, module?: URL): GroupMachine | undefined {
    const known = this.#supplied.get(key) ?? this.#registered.get(key);
    const href = module?.href ?? known;
    if (href !== undefined) {
      requireSameModule('stateMachine', key, { known, href });
      return this.#machine(href, () => this.#supply(key, href));
    }
    // Another process may have supplied it. This one does not adopt it, because it may bring its own later.
    const other = this.#host().modules.get(key);
    if (other !== undefined) return this.#machine(other, () => undefined);
    // Another process may have created a database, without which no backup or change of this app would succeed.
    return key === databaseMachine.key ? this.resolve(key, databaseMachine.module) : undefined;
  }

  /**
   * The versions that a module serves, its own last. The first answer is kept, because the file may be replaced by a later
   * release while this process still runs its own.
   */
  async load(module: string, signal: AbortSignal): Promise<readonly number[]> {
    const versions = this.#versions.get(module) ?? (await this.#host().versionsOf(module, signal));
    this.#versions.set(module, versions);
    return versions;
  }

  /** Empty until {@link load} has resolved for the module. */
  loaded(module: string | undefined): readonly number[] {
    return this.#versions.get(module ?? '') ?? [];
  }

  /** See `NodeArgument.startedVersions`. */
  get startedVersions(): ReadonlyMap<string, number> {
    return new Map(Array.from(this.#versions, ([module, versions]) => [module, Math.max(...versions)]));
  }

  /** Notes the versions of the app's modules, even if it never opens their groups. `openGroup` reports what does not load. */
  async loadOwn(signal: AbortSignal): Promise<void> {
    const own = [...this.#supplied].filter(([key]) => !this.#registered.has(key));
    await Promise.allSettled(own.map(([, module]) => this.load(module, signal)));
  }

  #machine(module: string, supply: () => void): GroupMachine {
    const servedVersions = (signal: AbortSignal) => this.load(module, signal);
    return { version: async (signal) => Math.max(...(await servedVersions(signal))), servedVersions, supply };
  }

  #supply(key: string, href: string): void {
    requireSameModule('stateMachine', key, { known: this.#supplied.get(key), href });
    this.#supplied.set(key, href);
    this.#host().supply(key, href);
  }
}

/** Imports a state machine in the app's thread. @throws CodedError ERR_MODULE_INVALID */
export async function importMachine(
  module: string,
  withinMs: number,
  clock: Clock,
): Promise<StateMachineDefinition> {
  return asStateMachineDefinition(
    (await platformOf(clock).loadModule(module, { withinMs }))['default'],
    module,
  );
}

/** The versions that a state machine serves. @throws CodedError as {@link importMachine} */
export async function importVersions(
  module: string,
  withinMs: number,
  clock: Clock,
): Promise<readonly number[]> {
  return servedVersionsOf(await importMachine(module, withinMs, clock));
}

/** For a process that is running, which has to outlast a lack of descriptors: Node would remember the failed import. */
export function patientVersionLoader(withinMs: number, clock: Clock): Host['versionsOf'] {
  return async (module, signal) => {
    const platform = platformOf(clock);
    if (platform.untilDescriptorsFree) await platform.untilDescriptorsFree(signal);
    return importVersions(module, withinMs, clock);
  };
}

function requireSameModule(
  option: string,
  key: string,
  { known, href }: { readonly known: string | undefined; readonly href: string },
): void {
  if (known === undefined || known === href) return;
  throw optionInvalid(option, href, `${known}, which is already registered for the key ${key}`);
}
