/** Spreads the accounts of a library over six groups, each on three of six nodes. */
import type { GroupSource } from 'quorate';
import { DurableActors, jumpHash } from 'quorate/services';
import account from './actors/account.ts';

const nodes = ['a', 'b', 'c', 'd', 'e', 'f'];
const names = ['account.0', 'account.1', 'account.2', 'account.3', 'account.4', 'account.5'];

export const accountPartitions = Object.fromEntries(names.map((name) => [name, account]));
export const partitionOf = (reader: string): string => `account.${jumpHash(reader, names.length)}`;

export async function openAccounts(cluster: GroupSource) {
  const partitions = await Promise.all(
    names.map(async (name, at) => {
      const members = [...nodes, ...nodes].slice(at, at + 3);
      await cluster.openGroup(name, { stateMachine: name, members });
      return DurableActors.open(cluster, name, account);
    }),
  );
  return (reader: string) => partitions[jumpHash(reader, names.length)] as (typeof partitions)[number];
}
