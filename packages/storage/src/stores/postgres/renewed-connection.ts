/** A connection that is replaced when it breaks, and for an instance also once a minute. */
import type { Timer } from '@quorate/core';
import { endpointOf } from '../postgres-options.ts';
import type { StoreUse } from '../store.ts';
import { Connection, type ConnectionParts } from './connection.ts';
import { failureOf } from './postgres-failure.ts';
import { inspection } from './schema.ts';

export interface RenewedConnectionParts extends ConnectionParts {
  readonly instance?: Pick<NonNullable<StoreUse['instance']>, 'warn'>;
}

/** A new connection looks the host's name up again, and so leaves a primary that was replaced but still runs. */
const renewEveryMs = 60_000;
const renewAgainMs = 10_000;

export class RenewedConnection {
  readonly #parts: RenewedConnectionParts;
  #current: Connection | undefined;
  #renewal: { readonly connection: Connection; isReady: boolean } | undefined;
  #renewalTimer: Timer | undefined;
  #hasWarnedOfRenewal = false;

  constructor(parts: RenewedConnectionParts) {
    this.#parts = parts;
  }

  /** What {@link connect} has last returned, until {@link disconnect}. */
  get current(): Connection | undefined {
    return this.#current;
  }

  /** Whether {@link connect} would return a new connection, which may lead to another server. */
  get isDue(): boolean {
    return this.#current === undefined || this.#current.isBroken || this.#renewal?.isReady === true;
  }

  connect(): Connection {
    if (this.#current !== undefined && !this.isDue) return this.#current;
    const renewed = this.#renewal?.isReady === true ? this.#renewal.connection : undefined;
    if (renewed !== undefined) this.#renewal = undefined;
    this.disconnect();
    this.#current = renewed ?? new Connection(this.#parts);
    if (this.#parts.instance !== undefined) this.#renewAfter(renewEveryMs);
    return this.#current;
  }

  disconnect(): void {
    this.#dropRenewal();
    this.#current?.close();
    this.#current = undefined;
  }

  /** The old connection serves until the new one works, so a changed password or a full server causes no outage. */
  #renewAfter(delayMs: number): void {
    const timer = this.#parts.clock.after(delayMs, async () => {
      try {
        const renewal = { connection: new Connection(this.#parts), isReady: false };
        this.#renewal = renewal;
        await renewal.connection.send(inspection, [this.#parts.options.schema]);
        renewal.isReady = true;
        this.#hasWarnedOfRenewal = false;
      } catch (error) {
        if (this.#renewalTimer !== timer) return;
        this.#dropRenewal();
        this.#renewAfter(renewAgainMs);
        const { message } = failureOf(endpointOf(this.#parts.options.url), error);
        if (!this.#hasWarnedOfRenewal)
          this.#parts.instance?.warn(`a new connection has failed, so the old one stays in use: ${message}`);
        this.#hasWarnedOfRenewal = true;
      }
    });
    this.#renewalTimer = timer;
  }

  #dropRenewal(): void {
    this.#renewalTimer?.cancel();
    this.#renewal?.connection.close();
    this.#renewalTimer = undefined;
    this.#renewal = undefined;
  }
}
