/** The inbox of a running app. Only an app with the option `inbox` loads this folder. */
import { environmentOf } from '@quorate/cluster/groups/environment';
import { requireOwner } from '@quorate/cluster/store/app-database';
import { type Clock, CodedError } from '@quorate/core';
import { inTime, pause, whenAborted } from '@quorate/core/internal';
import { installationOf } from '@quorate/storage/stores/postgres/installation';
import type { OpenedServices, Settings } from '../embed-options.ts';
import { type AfterCommitParts, afterCommit } from './after-commit.ts';
import type { AfterCommit } from './after-commit-api.ts';
import { DeliveryWaits } from './delivery-waits.ts';
import { InboxEntries } from './inbox-entries.ts';
import { inboxPlaceOf } from './inbox-options.ts';
import { InboxPoller } from './inbox-poller.ts';
import { InboxReport } from './inbox-report.ts';
import { inboxPart } from './inbox-schema.ts';
import { Receivers } from './receivers.ts';

type InboxSettings = Pick<Settings, 'inbox'> & { readonly cluster: Pick<Settings['cluster'], 'storage'> };

/** For each of the two steps of `close`. */
const closingMsMax = 1_000;

export class Inbox {
  readonly #clock: Clock;
  readonly #closing = new AbortController();
  readonly #entries: InboxEntries;
  readonly #waits: DeliveryWaits;
  readonly #parts: AfterCommitParts;
  readonly #polling: Promise<void>;

  /** @throws CodedError ERR_OPTION_INVALID, ERR_FOREIGN_DATA, and the errors of a connection to PostgreSQL */
  static async open(app: OpenedServices, settings: InboxSettings, signal: AbortSignal): Promise<Inbox> {
    const { postgres, clusterId, warn } = environmentOf(app.cluster);
    const place = inboxPlaceOf(settings.inbox, postgres);
    const entries = new InboxEntries(place, app.cluster.clock, warn);
    const owner = `${settings.cluster.storage === 'memory' ? 'memory' : 'cluster'} ${clusterId?.()}`;
    const stopListening = whenAborted(signal, () => entries.database.close());
    try {
      await install(entries, place.schema, owner);
    } catch (error) {
      entries.database.close();
      signal.throwIfAborted();
      throw entries.errorOf(error);
    } finally {
      stopListening();
    }
    return new Inbox(app, entries, place.schema, owner);
  }

  private constructor(app: OpenedServices, entries: InboxEntries, schema: string, owner: string) {
    const { clock, stopped } = app.cluster;
    const { warn, addHealthCheck, addMetrics } = environmentOf(app.cluster);
    const { signal } = this.#closing;
    const receivers = new Receivers(app);
    const waits = new DeliveryWaits(clock, signal);
    const poller = new InboxPoller({ schema, owner, entries, receivers, waits, clock, warn });
    const report = new InboxReport(entries, clock);
    this.#clock = clock;
    this.#entries = entries;
    this.#waits = waits;
    this.#parts = {
      schema,
      owner,
      receivers,
      onSent: poller.wakeSoon,
      untilDelivered(token, options) {
        poller.wake();
        return waits.wait(token, options, () => poller.failure);
      },
    };
    addHealthCheck?.(
      async (options) => (poller.failure ? [poller.failure] : report.problems(options)),
      signal,
    );
    addMetrics?.((options) => report.metrics(receivers.names, options), signal);
    this.#polling = poller.run(signal);
    whenAborted(stopped, () => {
      this.#closing.abort(stopped.reason);
      entries.database.close();
    });
  }

  readonly afterCommit = (transaction: unknown): Promise<AfterCommit> =>
    afterCommit(this.#parts, transaction);

  /** What it leaves undone waits for another instance. */
  async close(): Promise<void> {
    const clock = this.#clock;
    const { signal } = this.#closing;
    for (const untilMs = clock.nowMs() + closingMsMax; this.#waits.size > 0 && clock.nowMs() < untilMs; )
      await pause(clock, 5);
    const line = 'the app has been closed. Committed calls wait in the inbox for the next instance';
    if (!signal.aborted) this.#closing.abort(new CodedError('ERR_STOPPED', line, {}));
    await inTime(clock, closingMsMax, this.#polling, () => undefined);
    this.#entries.database.close();
  }
}

/** Without an owner, another cluster would take the entries away, such as that on a developer's machine. */
async function install({ database }: InboxEntries, schema: string, owner: string): Promise<void> {
  const encoding = (await database.select('SHOW server_encoding'))[0]?.[0];
  if (encoding !== 'UTF8')
    throw new CodedError('ERR_NOT_ALLOWED', `the inbox needs a database in UTF8, and not in ${encoding}`, {});
  await database.select(installationOf(inboxPart, schema).script);
  // Data in memory has ended with its process. If that still runs, its next statement fails.
  await database.select(`SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
    UPDATE "${schema}"._owner SET name = '${owner}' WHERE name LIKE 'memory %'`);
  await requireOwner(database, { schema, owner, option: 'inbox.schema' });
}
