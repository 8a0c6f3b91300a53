/**
 * Which module a key stands for in this process, and how its nodes come to know. The log holds only keys, because paths
 * differ between machines. Modules are loaded by the nodes, and never in the app's thread.
 */
import { type ActorSystem, checkName, inTime, type NodeId, optionInvalid, systemClock } from '@quorate/core';
import type { MachineMessage } from '../../format/node-message.ts';
import type { GroupMachine, GroupMachines } from '../../groups/named-groups.ts';
import { type CheckedOptions, checkModule } from '../options.ts';
import { askNode } from './ask-node.ts';

const registered = new Map<string, string>();

/**
 * For libraries: makes the state machine in `module` known under `key` to every cluster of this process. The option
 * `stateMachines` of a cluster wins over it.
 * @throws CodedError `ERR_OPTION_INVALID`, also when the key stands for another module already
 */
export function registerStateMachine(key: string, module: URL): void {
  checkName('key', key);
  const { href } = checkModule('module', module);
  requireSameModule('module', key, { known: registered.get(key), href });
  registered.set(key, href);
}

export interface MachineModulesParts {
  readonly system: Pick<ActorSystem, 'local' | 'isUp'>;
  readonly nodes: () => readonly NodeId[];
  /** The option `stateMachines`. */
  readonly modules: ReadonlyMap<string, string>;
  readonly retryAfterMs: number;
  readonly stopped: AbortSignal;
}

export class MachineModules implements GroupMachines {
  readonly #parts: MachineModulesParts;
  readonly #supplied: Map<string, string>;
  /** By the URL of the module. */
  readonly #versions = new Map<string, number>();

  constructor(parts: MachineModulesParts) {
    this.#parts = parts;
    this.#supplied = new Map([...registered, ...parts.modules]);
  }

  /** The URLs by key, for a node that starts. A key keeps its module for as long as the cluster runs. */
  get supplied(): ReadonlyMap<string, string> {
    return this.#supplied;
  }

  keys(): readonly string[] {
    return [...new Set([...this.#supplied.keys(), ...registered.keys()])];
  }

  resolve(key: string, module?: URL): GroupMachine | undefined {
    const known = this.#supplied.get(key) ?? registered.get(key);
    const href = module?.href ?? known;
    if (href === undefined) return undefined;
    requireSameModule('stateMachine', key, { known, href });
    return { version: (signal) => this.#version(href, signal), supply: () => this.#supply(key, href) };
  }

  /** The version of the option `stateMachine`; undefined without one, or if no node tells it in time. */
  async versionAtStart({ stateMachine, startTimeoutMs }: CheckedOptions): Promise<number | undefined> {
    if (stateMachine === undefined) return undefined;
    const version = this.#version(stateMachine.href, this.#parts.stopped);
    return inTime<number | undefined>(systemClock, startTimeoutMs, version, () => undefined);
  }

  /** All nodes are asked, and the first answer counts: any of them may be down or paused. */
  async #version(module: string, signal: AbortSignal): Promise<number> {
    const known = this.#versions.get(module);
    if (known !== undefined) return known;
    let isAnswered = false;
    const isWanted = (): boolean => !isAnswered && !signal.aborted;
    const asked = this.#parts
      .nodes()
      .map((node) =>
        askNode(this.#parts, node, { type: 'try-machine', module } satisfies MachineMessage, isWanted),
      );
    try {
      const version = (await Promise.race(asked)) as number;
      this.#versions.set(module, version);
      return version;
    } finally {
      isAnswered = true;
    }
  }

  #supply(key: string, module: string): void {
    const { nodes, system } = this.#parts;
    const known = this.#supplied.get(key);
    requireSameModule('stateMachine', key, { known, href: module });
    if (known !== undefined) return;
    this.#supplied.set(key, module);
    for (const node of nodes()) {
      // A node that is down gets the module when it starts.
      const isWanted = (): boolean => nodes().includes(node) && system.isUp(node);
      askNode(
        this.#parts,
        node,
        { type: 'supply-machine', key, module } satisfies MachineMessage,
        isWanted,
      ).catch(() => undefined);
    }
  }
}

function requireSameModule(
  option: string,
  key: string,
  { known, href }: { readonly known: string | undefined; readonly href: string },
): void {
  if (known === undefined || known === href) return;
  throw optionInvalid(option, href, `${known}, which the key ${key} stands for already`);
}
