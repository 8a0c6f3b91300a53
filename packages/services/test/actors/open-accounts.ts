/** The types of `account.mjs`. */
import type { GroupSource } from '@quorate/cluster';
import { DurableActors, type Jobs, type Reply } from '@quorate/services';

export const accountModule = new URL('./account.mjs', import.meta.url);

type Methods = Record<
  'spin' | 'note' | 'ask' | 'report' | 'remove',
  (actor: unknown, ...args: unknown[]) => unknown
>;
type Accounts = DurableActors<{ notes: unknown[]; replies: Reply[] }, Methods>;

export async function openAccounts(cluster: GroupSource, name: string, jobs?: Jobs): Promise<Accounts> {
  return DurableActors.open(cluster, name, (await import(accountModule.href)).default, {
    timeoutMs: 60_000,
    jobs,
  });
}
