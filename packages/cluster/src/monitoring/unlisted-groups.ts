/** Names the stored groups for which the app has no module, as after it has renamed or deleted a definition. */

import { callTimeoutMsMax } from '@quorate/consensus/client/waiting-call';
import { missingMachineAdvice } from '@quorate/consensus/format/names';
import type { ListedRowKind } from '@quorate/consensus/format/node-message';
import { pause } from '@quorate/core/internal';
import type { App } from '../app/app.ts';
import type { HostView } from '../app/host.ts';
import type { RowCatalog } from '../groups/environment.ts';

export interface UnlistedGroupsParts {
  readonly app: App;
  readonly host: () => Pick<HostView, 'isOnlyClient' | 'isTool'>;
  readonly rowCatalog: () => RowCatalog | undefined;
}

/** An app may pass a module to `openGroup` after its start, and a short script need not have them all. */
const logAfterMs = 10_000;
const namedMax = 5;

export class UnlistedGroups {
  readonly #parts: UnlistedGroupsParts;
  #rows: readonly ListedRowKind[] = [];

  constructor(parts: UnlistedGroupsParts) {
    this.#parts = parts;
  }

  /** As of the last time that the catalogs were read. */
  get warning(): string | undefined {
    const { connection, modules } = this.#parts.app;
    if (!this.#runsApp) return undefined;
    const rows = this.#rows.filter(({ name, isOpened }) => isOpened && modules.resolve(name) === undefined);
    const groups = [...connection.named.closed, ...rows.map(({ name }) => ({ name, key: name }))];
    if (groups.length === 0) return undefined;
    const names = groups.slice(0, namedMax).map(({ name }) => name);
    const more = groups.length > namedMax ? ` and ${groups.length - namedMax} more` : '';
    const backups = groups.length > rows.length ? ', and backups may fail' : '';
    const advice = missingMachineAdvice(
      groups.map(({ key }) => key),
      'list each under its stored name again, or delete it with removeGroup',
    );
    return `this process has no module for the stored ${groups.length === 1 ? 'group' : 'groups'} ${names.join(', ')}${more}, so it runs no timers there${backups}: ${advice}`;
  }

  /** Never rejects. The start and the health read the catalog of the log anyway, so it only looks for removals there. */
  async refresh(timeoutMs: number): Promise<void> {
    const { app, rowCatalog } = this.#parts;
    const { named } = app.connection;
    if (!this.#runsApp) return;
    await Promise.allSettled([
      named.closed.length > 0 && named.refresh({ timeoutMs }),
      rowCatalog()
        ?.list({ timeoutMs })
        .then((rows) => {
          this.#rows = rows;
        }),
    ]);
  }

  /** Emits one warning if groups are still unlisted a while after the start. @param listed the start's read of the catalog */
  async logOnce(listed: Promise<unknown>): Promise<void> {
    const { clock, stopped, emit } = this.#parts.app;
    await Promise.all([listed, this.refresh(callTimeoutMsMax)]);
    if (this.warning === undefined) return;
    await pause(clock, logAfterMs, stopped);
    await this.refresh(callTimeoutMsMax);
    const message = this.warning;
    if (message !== undefined && !stopped.aborted) emit('warning', { message });
  }

  get #runsApp(): boolean {
    const { isOnlyClient, isTool } = this.#parts.host();
    return isOnlyClient !== true && isTool !== true;
  }
}
