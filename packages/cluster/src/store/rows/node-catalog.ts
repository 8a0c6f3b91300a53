/** What the node does with definitions in rows that it need not have: it lists, counts, shows and removes them. */
import { CodedError } from '@quorate/core';
import { inTime, Semaphore } from '@quorate/core/internal';
import { type RowHost, type RowInspector, type RowMessage, rowInspectorKey } from '../format/actor-rows.ts';
import type { PrefixViews } from './prefix-views.ts';
import type { Upkeep } from './upkeep.ts';

export interface NodeCatalogParts {
  readonly host: RowHost & { readonly views: PrefixViews };
  readonly upkeep: Upkeep;
  readonly load: (key: string) => Promise<object>;
}

export class NodeCatalog {
  readonly #parts: NodeCatalogParts;
  readonly #inspectors = new Map<number, ReturnType<RowInspector>>();
  /** Scrapes must neither crowd out the calls, nor pile up during an outage. */
  readonly #inOrder = new Semaphore(1);

  constructor(parts: NodeCatalogParts) {
    this.#parts = parts;
  }

  /** For the actions `list`, `count` and `remove`. */
  serve({ action, name, kind = 0, timeoutMs }: RowMessage): Promise<unknown> {
    const { host, upkeep } = this.#parts;
    const leaving = new AbortController();
    let mayTakeEffect = false;
    const work = (): Promise<unknown> => {
      if (action === 'list') return host.views.catalog(name || undefined);
      if (action === 'count') return host.views.totals(kind);
      mayTakeEffect = true;
      return upkeep.remove(kind);
    };
    return inTime(host.clock, timeoutMs, this.#inOrder.run(work, leaving.signal), () => {
      leaving.abort();
      const cause = `this instance ${host.outage() ?? 'is waiting for PostgreSQL'}`;
      throw mayTakeEffect
        ? new CodedError(
            'ERR_OUTCOME_UNKNOWN',
            `no answer in time; "${name}" may still be removed: ${cause}`,
            { name },
          )
        : new CodedError('ERR_NO_QUORUM', `no answer in time; it had no effect: ${cause}`, {});
    });
  }

  /** @param key that of a module which has a `RowInspector` */
  inspector(key: string, kind: number): ReturnType<RowInspector> {
    const { host, load } = this.#parts;
    const start = (module: object) =>
      (module as { [rowInspectorKey]: RowInspector })[rowInspectorKey](host, kind);
    const inspector = this.#inspectors.get(kind) ?? load(key).then(start);
    this.#inspectors.set(kind, inspector);
    return inspector;
  }
}
