/** Keeps the clients of one node equal to the option `clientsFile`. The file is polled, as certificates are. */

import {
  type ClientList,
  clientWith,
  covers,
  may,
  type NamedClient,
  parseClientList,
  readClientsText,
  type ServiceResource,
} from '@quorate/consensus/format/client-list';
import { unlistedText } from '@quorate/consensus/format/recognized-texts';
import { CodedError, messageOf, type NodeId, printable } from '@quorate/core';
import {
  clientPrefix,
  isName,
  type NodeRuntime,
  pause,
  RareWarnings,
  withoutSecrets,
} from '@quorate/core/internal';
import { platformOf } from '../../platform/platform.ts';
import type { ClientAdmission } from '../network/member-mesh.ts';
import type { NodeCheck } from '../node-report.ts';
import { ClientGate, type GateParts, resourceOfGroup } from './client-gate.ts';

export interface NamedClientsParts extends Pick<GateParts, 'stateOf'> {
  readonly runtime: NodeRuntime;
  readonly path: string;
  /** Whether this node leads group 0, and so has the current catalog. */
  readonly leads: () => boolean;
}

interface Linked {
  readonly peer: NodeId;
  readonly credentials: readonly string[];
  readonly client: NamedClient;
}

const pollMs = 1_000;
/** A read that hangs is measured in polls, not in time, so that a pause of the process counts only once. */
const missedPollsMax = 3;
/** A changed file is read again after this time, because it may be in the middle of being overwritten. */
const confirmMs = 50;
/** Each client gets this many different lines in the log per interval. It can choose the names in them. */
const linesMax = 10;
const linesEveryMs = 60_000;
const namesShownMax = 5;

export class NamedClients {
  /** A node that restarts while the file is invalid still votes, but admits no client. */
  list: ClientList = parseClientList('[]');
  readonly #parts: NamedClientsParts;
  readonly #gateParts: GateParts;
  readonly #warnings: RareWarnings;
  readonly #linked = new Set<Linked>();
  #logged = { untilMs: 0, byClient: new Map<string, Set<string>>() };
  #denials = 0;
  #resources: readonly ServiceResource[] = [];
  /** The last text that was parsed, and why it is invalid, if it is. */
  #parsed: { readonly text: string; readonly mistake?: unknown } | undefined;
  #hasList = false;
  /** Undefined unless a read is in flight. */
  #missedPolls: number | undefined;
  #problem: string | undefined;

  constructor(parts: NamedClientsParts) {
    const { runtime } = parts;
    this.#parts = parts;
    this.#warnings = new RareWarnings(runtime.clock, (line) => runtime.log.warn(line));
    const onDenied = (client: NamedClient, line: string): void => this.#noteDenial(client, line);
    this.#gateParts = { ...parts, resources: () => this.#resources, onDenied };
  }

  /** Resolves when the file has been read once, and follows it until the signal aborts. */
  async follow(signal: AbortSignal): Promise<void> {
    await this.#poll(signal);
    void this.#keepPolling(signal);
  }

  /** @param resources those of all services of this process */
  declare(resources: readonly ServiceResource[]): void {
    this.#resources = resources;
  }

  /** The link gets the client's name, so that no other client can replace it. @throws CodedError ERR_NOT_ALLOWED */
  admit(name: NodeId, credentials: readonly string[]): ClientAdmission {
    const client = clientWith(this.list, credentials);
    if (client === undefined) {
      const line = `${unlistedText} with ${credentials.join(' or ').slice(0, 200) || 'this credential'}`;
      throw new CodedError('ERR_NOT_ALLOWED', printable(line));
    }
    const peer = `${clientPrefix}${client.name}~${name.slice(clientPrefix.length)}` as NodeId;
    if (!isName(peer)) throw new CodedError('ERR_NOT_ALLOWED', 'the name in the hello is too long');
    const linked = { peer, credentials, client };
    const isRestricted = !client.write.includes('*');
    return {
      peer,
      isRestricted,
      lacksOnServices: (['read', 'write'] as const).filter((right) => !may(client, right, '@services')),
      lets: isRestricted ? new ClientGate(this.#gateParts, peer, client).lets : undefined,
      onAttached: () => void this.#linked.add(linked),
      onClosed: () => void this.#linked.delete(linked),
    };
  }

  check(): ReturnType<NodeCheck> {
    const links = new Map<string, number>();
    for (const { client } of this.#linked) links.set(client.name, (links.get(client.name) ?? 0) + 1);
    const unknown = this.#parts.leads() ? this.#rightsWithoutGroup() : [];
    const shown =
      unknown.slice(0, namesShownMax).join(', ') + (unknown.length > namesShownMax ? ', ...' : '');
    return {
      clients: this.list.digest,
      problems: this.#problem === undefined ? [] : [this.#problem],
      warnings:
        unknown.length === 0 ? [] : [`grants rights that name no existing group (${withoutSecrets(shown)})`],
      metrics: { deniedRequests: this.#denials, connectedClients: Object.fromEntries(links) },
    };
  }

  async #keepPolling(signal: AbortSignal): Promise<void> {
    for (;;) {
      await pause(this.#parts.runtime.clock, pollMs, signal);
      if (signal.aborted) return;
      if (this.#missedPolls === undefined) void this.#poll(signal);
      else if (++this.#missedPolls >= missedPollsMax) this.#noteProblem('a read of it hangs');
    }
  }

  async #poll(signal: AbortSignal): Promise<void> {
    this.#missedPolls = 0;
    try {
      await this.#reload(signal);
      this.#problem = undefined;
    } catch (error) {
      this.#noteProblem(printable(withoutSecrets(messageOf(error))));
    }
    this.#missedPolls = undefined;
  }

  #noteProblem(why: string): void {
    const effect = this.#hasList ? 'keeps its previous clients' : 'admits no client';
    this.#problem = `${effect}, because clientsFile cannot be used (${why})`;
    this.#warnings.warn('file', `this member ${this.#problem}`);
  }

  async #reload(signal: AbortSignal): Promise<void> {
    const { runtime, path } = this.#parts;
    const read = (): Promise<string> => readClientsText(platformOf(runtime.clock).fileSystem, path);
    const text = await read();
    if (this.#parsed !== undefined && text !== this.#parsed.text) {
      await pause(runtime.clock, confirmMs, signal);
      if (text !== (await read())) throw new Error('it is being written');
    }
    if (text !== this.#parsed?.text) this.#parsed = { text, mistake: this.#adopt(text) };
    if (this.#parsed.mistake !== undefined) throw this.#parsed.mistake;
  }

  /**
   * Watches wait on the node, so a link whose rights change is closed. Its client dials again, and repeats them.
   * @returns the error, if the text is invalid
   */
  #adopt(text: string): unknown {
    try {
      this.list = parseClientList(text);
    } catch (error) {
      return error;
    }
    this.#hasList = true;
    const rightsOf = (one: NamedClient | undefined) => JSON.stringify([one?.name, one?.read, one?.write]);
    for (const linked of this.#linked) {
      if (rightsOf(clientWith(this.list, linked.credentials)) === rightsOf(linked.client)) continue;
      this.#linked.delete(linked);
      this.#parts.runtime.detachLink(linked.peer, `the rights of ${linked.client.name} have changed`);
    }
    return undefined;
  }

  #rightsWithoutGroup(): string[] {
    const groups = this.#parts.stateOf(0)?.catalog.entries() ?? [];
    const existing = Array.from(groups, ({ name }) => resourceOfGroup(name, this.#resources));
    const granted = new Set(this.list.clients.flatMap(({ read, write }) => [...read, ...write]));
    return [...granted].filter((one) => !/^[@*]/.test(one) && !existing.some((name) => covers(one, name)));
  }

  #noteDenial({ name }: NamedClient, line: string): void {
    const { clock, log } = this.#parts.runtime;
    this.#denials += 1;
    if (clock.nowMs() >= this.#logged.untilMs)
      this.#logged = { untilMs: clock.nowMs() + linesEveryMs, byClient: new Map() };
    const lines = this.#logged.byClient.get(name) ?? new Set();
    if (lines.has(line) || lines.size >= linesMax) return;
    this.#logged.byClient.set(name, lines.add(line));
    log.warn(line);
  }
}
