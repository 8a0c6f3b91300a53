/**
 * The workload `bank`: a transaction moves money between two accounts of a branch, or reads the whole branch.
 *
 * Branches are small because transactions are optimistic: under load, a read of all accounts would conflict for ever.
 * Every transfer is between an even and an odd account, which are on one shard or on two. So both spans make the same
 * transfers.
 */

import { seededRandom } from '@quorate/core';
import { keyChoice } from '../measurement/load/key-choice.ts';
import { countError, outcomeOfError, type Workload } from '../measurement/load/workload.ts';
import { type Account, BankAuditor } from './bank-auditor.ts';
import { CountedTransactions, type KeyAccess, type TransactionalStore } from './counted-transactions.ts';
import { type Load, unhurried, type WorkloadKind, type WorkloadSettings } from './kind.ts';
import { openStore } from './store.ts';
import { afterFinalReads, callForEach, numbersBelow } from './whole-store.ts';

const branchSize = 4;
const amountMax = 100;

const branchCount = (keys: number): number => Math.ceil(keys / branchSize);
const tagOf = (branch: number, variant = 0): string => `{b${branch}.${variant}}`;

export const bankKind: WorkloadKind = {
  name: 'bank',
  property: 'balanced',
  hasHistory: false,
  layout: { shards: 8, span: 2 },
  describe: ({ keys, reads }) =>
    `transfers among ${(branchCount(keys) * branchSize).toLocaleString('en-US')} accounts` +
    (reads === 0 ? '' : `, ${+(reads * 100).toFixed(1)} % audits`),
  async open(cluster, settings) {
    const { kv, group } = await openStore(cluster, settings, tagOf(0));
    return { group, load: bankLoad(kv, settings) };
  },
};

interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

interface BankOperation {
  readonly branch: number;
  /** Without it, the operation audits the branch. */
  readonly transfer?: Transfer;
}

/** Accounts begin at zero and may be overdrawn, so every transfer writes. */
export function bankLoad(store: TransactionalStore, settings: WorkloadSettings): Load {
  const branches = branchCount(settings.keys);
  const random = seededRandom(settings.seed).fork('operations');
  const nextBranch = keyChoice(branches, settings.zipf, random);
  const transactions = new CountedTransactions(store, settings.timeoutMs);
  const auditor = new BankAuditor(branches);
  const errors = new Map<string, number>();
  const keyOf = accountKeys(store, branches, settings.span);
  const readBranch = (t: KeyAccess, branch: number): Promise<Account[]> =>
    Promise.all(Array.from({ length: branchSize }, (_, account) => readAccount(t, keyOf(branch, account))));

  const workloadOf = (audits: number): Workload<BankOperation> => ({
    next() {
      const branch = nextBranch();
      if (random.chance(audits)) return { branch };
      const from = random.below(branchSize);
      const to = (from + 1 + 2 * random.below(branchSize / 2)) % branchSize;
      const amount = 1 + random.below(amountMax);
      return { branch, transfer: { from: keyOf(branch, from), to: keyOf(branch, to), amount } };
    },
    isRead: ({ transfer }) => transfer === undefined,
    ask: ({ branch, transfer }) =>
      transactions.run<unknown>((t) => (transfer === undefined ? readBranch(t, branch) : pay(t, transfer))),
    succeeded({ branch, transfer }, answer) {
      if (transfer === undefined) auditor.read(branch, answer as Account[]);
      else auditor.transferEnded(branch, 'ok');
    },
    failed({ branch, transfer }, error) {
      countError(errors, error);
      const outcome = outcomeOfError(error, transfer === undefined ? 'read' : 'write');
      auditor.transferEnded(branch, outcome);
      return outcome;
    },
  });

  return {
    operations: workloadOf(settings.reads),
    probes: workloadOf(1),
    errors,
    conflicts: transactions.conflicts,
    async conclude() {
      if (!settings.isRecorded) return undefined;
      return afterFinalReads({ judge: async () => auditor.verdict() }, async () => {
        await callForEach(numbersBelow(branches), async (branch) =>
          auditor.readAtEnd(branch, await store.transact((t) => readBranch(t, branch), unhurried)),
        );
        return auditor.audit;
      });
    },
  };
}

/** With a span of 2, the odd accounts of a branch get the first tag that leads to another shard. */
function accountKeys(
  store: TransactionalStore,
  branches: number,
  span = 1,
): (branch: number, account: number) => string {
  const oddVariants = Uint8Array.from({ length: branches }, (_, branch) => {
    if (span === 1) return 0;
    const evenShard = store.shardOf(tagOf(branch));
    let variant = 1;
    while (store.shardOf(tagOf(branch, variant)) === evenShard) variant += 1;
    return variant;
  });
  return (branch, account) => `${tagOf(branch, account % 2 === 0 ? 0 : oddVariants[branch])}/${account}`;
}

async function readAccount(t: KeyAccess, key: string): Promise<Account> {
  return (await t.get<Account>(key))?.value ?? [0, 0];
}

async function pay(t: KeyAccess, { from, to, amount }: Transfer): Promise<void> {
  const [[fromBalance, fromPayments], [toBalance, toPayments]] = await Promise.all([
    readAccount(t, from),
    readAccount(t, to),
  ]);
  t.put(from, [fromBalance - amount, fromPayments + 1]);
  t.put(to, [toBalance + amount, toPayments]);
}
