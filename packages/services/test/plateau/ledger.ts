/**
 * Records the audited writes, outside the processes that are killed. An order is a key, a row and a payment, in three
 * groups. Each is written once, after the one before was acknowledged, and the payment sends a message to a fourth group.
 * Last comes its invoice: a row in the app's own PostgreSQL, whose transaction calls the payer through the inbox.
 * The named jobs of the rounds are recorded too.
 */

export const kinds = ['key', 'row', 'payment', 'invoice'] as const;
export type Kind = (typeof kinds)[number];

interface Accounts {
  readonly ids: readonly number[];
  /** The sum of the balances, to which each payment adds one. */
  readonly euros: number;
  readonly invoices: readonly number[];
  /** The number of calls that have added an invoice. */
  readonly bills: number;
}

/** The ids of the orders and the jobs that a cluster holds. */
export interface Found {
  readonly keys: readonly number[];
  readonly rows: readonly number[];
  readonly jobs: readonly number[];
  /** Those in the app's own table, which a backup lacks. */
  readonly invoices: readonly number[];
  readonly lostFiles: readonly string[];
  /** The payers at whose place a query differs from a scan. */
  readonly misplaced: readonly string[];
  /** The payers whose row in the view differs from their state. */
  readonly misshown: readonly string[];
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
   * @param inBackup how many of the acknowledged writes a restored backup must have, and how many of the sent ones it may
   * @returns what is wrong
   */
  audit(found: Found, inBackup?: Ledger['counts']): string[] {
    const { keys, rows, jobs, invoices, lostFiles, misplaced, misshown, paid, received } = found;
    const counts = inBackup ?? this.counts;
    const stored = { key: keys, row: rows, payment: paid.ids, invoice: paid.invoices, job: jobs };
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
      ...missing('payers are wrong in their view', misshown, []),
      ...missing('rows lack their key', rows, keys),
      ...missing('payments lack their row', paid.ids, rows),
      ...missing('payments were not received', paid.ids, received.ids),
      ...missing('payments were received but not made', received.ids, paid.ids),
      ...missing('committed invoices have not reached their payer', inBackup ? [] : invoices, paid.invoices),
      ...missing('invoices have reached their payer without a commit', paid.invoices, invoices),
      ...(paid.bills === paid.invoices.length
        ? []
        : [`the inbox has made ${paid.bills} calls for ${paid.invoices.length} invoices`]),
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
