/** Draws a run with a lane for each node. It shows faults, writes, elections, reads, first commits and the last step. */
import { type NodeId, printable } from '@quorate/core';
import type { Effect, Entry } from '../../protocol.ts';
import type { ProtocolCluster } from '../cluster.ts';
import type { AnyProtocol } from '../conformance-case.ts';
import { type Life, observed } from '../observed-protocol.ts';
import { type Action, nodes } from './schedule.ts';

interface Row {
  readonly atMs: number;
  /** The lanes without this row's event. */
  readonly lanes: string;
  readonly node: NodeId;
  readonly from?: NodeId;
  readonly cause: string;
  readonly isFault?: boolean;
  results?: string;
  isShown: boolean;
}

const heading = `   ms  ${nodes.join('  ')}  entries are index:value@reign`;
/** Matches as many words as fit beside the lanes in 80 columns, or a part of a longer word. */
const lineOfText = /\S.{0,61}(?= |$)|\S{62}/g;

export class Diagram {
  /** The protocol to run, which reports its steps to this diagram. */
  readonly protocol: AnyProtocol;
  readonly #rows: Row[] = [];
  #cluster: ProtocolCluster<unknown, unknown> | undefined;
  #frozen: NodeId | undefined;
  #redelivery: { readonly only?: number } | undefined;

  constructor(protocol: AnyProtocol) {
    const nodeOf = new Map<Life, NodeId>();
    let promisedBefore = 0;
    this.protocol = observed(protocol, {
      started: (life, { self }) => nodeOf.set(life, self),
      stepping: (life, input) => {
        promisedBefore = protocol.inspect(life.state).promisedReign;
        const node = nodeOf.get(life) as NodeId;
        if (input.type !== 'receive')
          return this.#add({ node, cause: input.type, isShown: input.type === 'read' });
        const cause = `${this.#redelivery ? 'OLD ' : ''}${describeValue(input.message)}`;
        this.#add({ node, from: input.from, cause, isShown: this.#redelivery?.only !== undefined });
      },
      stepped: ({ state }, effects) => {
        const { promisedReign } = protocol.inspect(state);
        const hardState = promisedReign === promisedBefore ? 'hard state' : `reign ${promisedReign}`;
        const row = this.#rows.at(-1) as Row;
        row.results = [...new Set(effects.flatMap((effect) => describeEffect(effect, hardState)))].join(', ');
        row.isShown ||= effects.some((effect) => this.#isNotable(effect));
      },
    });
  }

  beforeAction(action: Action, cluster: ProtocolCluster<unknown, unknown>): void {
    this.#cluster = cluster;
    this.#redelivery = action.type === 'redeliver' ? action : undefined;
    if (action.type === 'resume' && this.#frozen !== undefined) {
      const node = this.#frozen;
      this.#frozen = undefined;
      this.#add({ node, cause: `--- ${node} resumes`, isShown: true });
    }
    if (!('node' in action)) return;
    const { type, node } = action;
    const fault = (text: string): void =>
      this.#add({ node, cause: `--- ${text}`, isFault: true, isShown: true });
    if (type === 'redeliver' && action.only === undefined) fault(`${node} receives all old messages again`);
    if (type === 'freeze' && node !== this.#frozen) {
      const resumed = this.#frozen === undefined ? '' : `, ${this.#frozen} resumes`;
      this.#frozen = node;
      fault(`${node} is frozen and cut off${resumed}`);
    }
    if (type === 'stall-disk') fault(`the disk of ${node} stops syncing`);
    if (type === 'restart') {
      const loss = cluster.node(node).store.unsyncedCount > 0 ? ' without its unsynced writes' : '';
      fault(`${node} crashes and restarts${loss}`);
    }
  }

  text(): string {
    const shown = this.#rows.filter((row) => row.isShown || row === this.#rows.at(-1));
    return [heading, ...shown.flatMap(drawRow)].join('\n');
  }

  #isNotable(effect: Effect<unknown>): boolean {
    if (effect.type === 'role') return effect.role === 'leader';
    if (effect.type !== 'committed') return describeEffect(effect, '').length > 0;
    return effect.entries.some(({ index }) => index > (this.#cluster?.safety.chosen.length ?? 0));
  }

  #add(event: Omit<Row, 'atMs' | 'lanes'>): void {
    const lanes = nodes.map((one) => (one === this.#frozen ? ':' : '|')).join('  ');
    this.#rows.push({ atMs: this.#cluster?.nowMs ?? 0, lanes, ...event });
  }
}

function drawRow({ atMs, lanes, node, from, cause, isFault, results }: Row): string[] {
  const cells = [...lanes];
  const target = 3 * nodes.indexOf(node);
  if (from !== undefined) {
    const source = 3 * nodes.indexOf(from);
    cells.fill('-', Math.min(source, target), Math.max(source, target));
    cells[source] = '+';
    cells[target + Math.sign(source - target)] = source < target ? '>' : '<';
  }
  cells[target] = isFault ? 'X' : node;
  const wrap = (text: string): string[] => printable(text).match(lineOfText) ?? [];
  const outcome = results ? ` => ${results}` : '';
  const [together, apart] = [wrap(cause + outcome), [...wrap(cause), ...wrap(outcome)]];
  return (together.length < apart.length ? together : apart).map((text, at) =>
    at === 0 ? `${atMs.toFixed(0).padStart(5)}  ${cells.join('')}  ${text}` : `       ${lanes}    ${text}`,
  );
}

function describeEffect(effect: Effect<unknown>, hardState: string): string[] {
  switch (effect.type) {
    case 'role':
      return effect.role === 'follower'
        ? []
        : [`${effect.role === 'leader' ? 'LEADS' : effect.role} in ${effect.reign}`];
    case 'committed':
      return [`COMMITS ${describeValue(effect.entries)}`];
    case 'read-ready':
      return [`READS at index ${effect.index}`];
    case 'persist':
      return [
        ...(effect.hardState === undefined ? [] : [`writes ${hardState}`]),
        ...(effect.truncateAfter === undefined ? [] : [`truncates after ${effect.truncateAfter}`]),
        ...(effect.entries.length === 0 ? [] : [`writes ${describeValue(effect.entries)}`]),
      ];
    default:
      return [];
  }
}

/** A message may have any shape. Its `type`, and the log entries in it, are recognized if it has them. */
function describeValue(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return new TextDecoder().decode(value) || 'no-op';
  if (Symbol.iterator in value) return `[${Array.from(value as Iterable<unknown>, describeValue).join(' ')}]`;
  if ('index' in value && 'reign' in value && 'payload' in value) {
    const { index, payload, reign } = value as Entry;
    return `${index}:${describeValue(payload)}@${reign}`;
  }
  const { type = '', ...fields } = value as Record<string, unknown>;
  const shown = Object.entries(fields).filter(([, field]) => field !== undefined);
  return `${String(type)}(${shown.map(([name, field]) => `${name}=${describeValue(field)}`).join(' ')})`;
}
