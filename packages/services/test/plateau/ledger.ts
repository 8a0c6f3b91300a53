/**
 * Records the audited writes, outside the processes that are killed. An order is a key, a row and a payment, in three
 * groups. Each is written once, after the one before was acknowledged, and the payment sends a message to a fourth group.
 * The named jobs of the rounds are recorded too.
 */

export const kinds = ['key', 'row', 'payment'] as const;
export type Kind = (typeof kinds)[number];

interface Accounts {
  readonly ids: readonly number[];
  /** The sum of the balances, to which each payment adds one. */
  readonly euros: number;
}

/** The ids of the orders and the jobs that a cluster holds. */
export interface Found {
  readonly keys: readonly number[];
  readonly rows: readonly number[];
  readonly jobs: readonly number[];
  readonly lostFiles: readonly string[];
  /** The payers at whose place a query differs from a scan. */
  readonly misplaced: readonly string[];
  readonly paid: Accounts;
  readonly received: Accounts;
}

export interface Write {
  readonly kind: Kind | 'job';
  readonly id: number;
  /** After this `performance.now()` it may be gone. */
  readonly keptUntilMs?: number;
}

export class Ledger {
  /** A write that failed may still have happened. */
  readonly sent: Write[] = [];
  readonly acknowledged: Write[] = [];

  /** The counts only grow, so they describe a moment of the run. */
  get counts(): { readonly sent: number; readonly acknowledged: number } {
    return { sent: this.sent.length, acknowledged: this.acknowledged.length };
  }

  /**
   * @param counts how many of the acknowledged writes must be there, and how many of the sent ones may be
   * @returns what is wrong
   */
  audit({ keys, rows, jobs, lostFiles, misplaced, paid, received }: Found, counts = this.counts): string[] {
    const stored = { key: keys, row: rows, payment: paid.ids, job: jobs };
    const isKept = ({ keptUntilMs = Infinity }: Write): boolean => performance.now() < keptUntilMs;
    const idsOf = (writes: readonly Write[], count: number, kind: Write['kind']): number[] =>
      writes.slice(0, count).flatMap((write) => (write.kind === kind && isKept(write) ? write.id : []));
    return [
      ...[...kinds, 'job' as const].flatMap((kind) => [
        ...missing(
          `acknowledged ${kind}s are lost`,
          idsOf(this.acknowledged, counts.acknowledged, kind),
          stored[kind],
        ),
        ...missing(`${kind}s had not been sent`, stored[kind], idsOf(this.sent, counts.sent, kind)),
      ]),
      ...missing('files are lost or damaged', lostFiles, []),
      ...missing('payers are misplaced in their index', misplaced, []),
      ...missing('rows lack their key', rows, keys),
      ...missing('payments lack their row', paid.ids, rows),
      ...missing('payments were not received', paid.ids, received.ids),
      ...missing('payments were received but not made', received.ids, paid.ids),
      ...Object.entries({ payers: paid, payees: received })
        .filter(([, { ids, euros }]) => euros !== ids.length)
        .map(([name, { ids, euros }]) => `the ${name} have ${euros} euros from ${ids.length} payments`),
    ];
  }
}

function missing<Id>(problem: string, wanted: readonly Id[], among: readonly Id[]): string[] {
  const present = new Set(among);
  const absent = wanted.filter((id) => !present.has(id));
  return absent.length === 0 ? [] : [`${problem}: ${absent.length}, such as ${absent[0]}`];
}
