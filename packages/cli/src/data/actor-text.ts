/** How the command line and the console describe durable actors and their messages. */

import type { ActorTotals } from '@quorate/consensus/format/node-message';
import type { PendingMessage } from '@quorate/services';
import type { ShownActor } from '@quorate/services/internal';
import { whole } from '../short-text.ts';
import { typedJson } from './typed-json.ts';

export const totalColumns = [
  ['Actors', 'actors'],
  ['With timers', 'actorsWithTimers'],
  ['Messages', 'waitingMessages'],
  ['Stuck', 'stuckMessages'],
  ['Unsent jobs', 'waitingJobs'],
] as const;

/** The cells under `totalColumns`. An estimate begins with a tilde. */
export function totalCells<Cell>(totals: ActorTotals, format: (count: number) => Cell): (Cell | string)[] {
  return totalColumns.map(([, name]) =>
    totals.estimated?.includes(name) ? `~${format(totals[name])}` : format(totals[name]),
  );
}

/** Undefined unless the definition has a table. */
export function tableText({ tableScanned, staleRows, estimated }: ActorTotals): string | undefined {
  if (staleRows === undefined) return undefined;
  const count = `${estimated?.includes('staleRows') ? '~' : ''}${whole(staleRows)}`;
  const states = [
    ...(tableScanned === undefined ? [] : [`being built (${whole(tableScanned)} actors so far)`]),
    ...(staleRows === 0 ? [] : [`${count} ${staleRows === 1 ? 'row lacks' : 'rows lack'} a column`]),
  ];
  return states.join(', ') || 'exact';
}

/** Empty collections are not stored. */
export function collectionLines({ collections = [] }: ShownActor): string[] {
  return collections.map(({ name, size }) => `${name}: ${whole(size)} ${size === 1 ? 'entry' : 'entries'}`);
}

export function senderOf({ from, fromId, jobId }: PendingMessage): string {
  if (from !== '') return `${from} ${typedJson(fromId)}`;
  return jobId === undefined ? `the job whose id ends in -${fromId}` : `job ${jobId}`;
}

export function receiverOf({ to, toId }: PendingMessage): string {
  return `${to} ${typedJson(toId)}`;
}

export function callOf({ handler, args }: PendingMessage): string {
  return `${handler}(${args.map(typedJson).join(', ')})`;
}

export function droppedText(name: string, { number, to, reply }: PendingMessage): string {
  return [
    `Message ${number} of ${name} is dropped.`,
    ...(to === name ? [] : [`If it was already on its way to ${to}, it may still take effect.`]),
    ...(reply === null ? [] : [`The sender's handler ${reply} gets an error.`]),
  ].join(' ');
}

export function unreadText(groups: readonly string[]): string {
  return `Not read, because stateMachines lacks their modules: ${groups.join(', ')}`;
}
