/** The app's side of `NodeCatalog`. For definitions in rows it takes the place of the catalog of group 0. */

import { type CallOptions, timeoutMsOf } from '@quorate/consensus/client/waiting-call';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { ActorTotals, ListedRowKind, TroubledRuns } from '@quorate/consensus/format/node-message';
import { hasCode } from '@quorate/core';
import { checkName } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import { localNodeName } from '../../format/on-store.ts';
import type { RowCatalog, RowGroup } from '../../groups/environment.ts';
import { describeLoss } from '../../groups/lost-messages.ts';
import { RowClient } from '../../store/rows/client/row-client.ts';
import type { InstanceNode } from './instance-node.ts';

const inspectorKey = 'quorate.row-inspector';

export function reachRows(
  app: App,
  node: InstanceNode,
  openWithinMs: number,
): { client: RowClient; catalog: AppRowCatalog } {
  const { clock, stopped, traffic, modules } = app;
  const client = new RowClient({
    clock,
    stopped,
    traffic,
    modules,
    node,
    openWithinMs,
    actor: app.runtime.ref(`${localNodeName}/${nodeActorName}`),
    outages: () => app.clients.of(0).outages(),
  });
  return { client, catalog: new AppRowCatalog(app, client) };
}

export class AppRowCatalog implements RowCatalog {
  readonly #app: App;
  readonly #client: RowClient;

  constructor(app: App, client: RowClient) {
    this.#app = app;
    this.#client = client;
  }

  list(options: CallOptions, name = ''): Promise<readonly ListedRowKind[]> {
    return this.#client.call('list', { name }, null, options) as Promise<ListedRowKind[]>;
  }

  async totals(options: CallOptions): ReturnType<RowCatalog['totals']> {
    const remaining = this.#limitsOf(options);
    const all: [ListedRowKind, ActorTotals][] = [];
    for (const listed of await this.list(options)) {
      const totals = await this.#count(listed, remaining());
      if (totals !== undefined && (listed.isOpened || totals.waitingMessages > 0)) all.push([listed, totals]);
    }
    return all;
  }

  troubledRuns(options: CallOptions): Promise<readonly TroubledRuns[]> {
    return this.#client.call('count-runs', { name: '' }, null, options) as Promise<TroubledRuns[]>;
  }

  inspect({ name, kind }: ListedRowKind, module: URL): RowGroup {
    this.#app.modules.resolve(inspectorKey, module)?.supply();
    return this.#client.groupOf({ name, kind, inspectorKey });
  }

  /** See `Cluster.removeGroup`. The name may also be that of a group in the log. */
  async remove(name: string, options: CallOptions): Promise<boolean> {
    checkName('name', name);
    const remaining = this.#limitsOf(options);
    const [listed] = await this.list(options, name);
    if (listed?.isOpened !== true && (await this.#app.connection.named.remove(name, remaining())))
      return true;
    if (listed === undefined) return false;
    const totals = await this.#count(listed, remaining());
    const message = describeLoss(name, totals?.waitingMessages ?? 0);
    if (message !== undefined) this.#app.emit('warning', { message });
    return (await this.#client.call('remove', { name, kind: listed.kind }, null, remaining())) as boolean;
  }

  /** Undefined if it was removed meanwhile. */
  async #count({ name, kind }: ListedRowKind, options: CallOptions): Promise<ActorTotals | undefined> {
    try {
      return (await this.#client.call('count', { name, kind }, null, options)) as ActorTotals;
    } catch (error) {
      if (hasCode(error, 'ERR_NOT_FOUND')) return undefined;
      throw error;
    }
  }

  /** Several calls share one deadline. */
  #limitsOf(options: CallOptions): () => CallOptions {
    const { clock } = this.#app;
    const [deadlineMs, { signal }] = [clock.nowMs() + timeoutMsOf(options), options];
    return () => ({ timeoutMs: Math.max(1, deadlineMs - clock.nowMs()), ...(signal && { signal }) });
  }
}
