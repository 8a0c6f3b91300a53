/** Instances that run `board.mjs`. */
import type { Cluster, PostgresOptions } from '@quorate/cluster';
import { DurableActors, type Jobs } from '@quorate/services';
import { findRunningActors } from '@quorate/services/internal';
import { onRows, patient, type Site, urlOf } from '../site.ts';
import board from './board.mjs';

export const homes = ['log', 'rows'] as const;
export const farMs = 4e12;
const boardModule = new URL('./board.mjs', import.meta.url);

/** Each home has a schema of its own name. */
export function storageOf(home: (typeof homes)[number], server: { readonly port: number }): PostgresOptions {
  return home === 'rows' ? onRows(server, { schema: home }) : { url: urlOf(server), schema: home };
}

export function startBoards(site: Site, storage: PostgresOptions, names: readonly string[]) {
  return site.start(storage, boardModule, {
    stateMachines: Object.fromEntries(names.map((name) => [name, boardModule])),
  });
}

export function openBoards(cluster: Cluster, name: string, jobs?: Jobs) {
  return DurableActors.open(cluster, name, board, { ...patient, jobs });
}

export async function inspect(cluster: Cluster, name: string) {
  return (await findRunningActors(cluster, patient)).inspect(name);
}
