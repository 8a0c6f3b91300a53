/** The console of a cluster that other processes run. */
import type { Cluster } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { type DataFlags, withData } from '../../data/data-command.ts';
import { findInbox } from '../../data/inbox.ts';
import { runChangesOf } from './changes.ts';
import { Feed } from './feed.ts';
import { addInboxToHealth, inboxActions } from './inbox-page.ts';
import { type Serving, type Subject, serveConsole } from './serve-console.ts';

const sampleEveryMs = 1_000;

export function attachConsole(flags: DataFlags, canWrite: boolean, serving: Serving): Promise<void> {
  const feed = new Feed();
  const serve = async (cluster: Cluster): Promise<void> => {
    const inbox = await findInbox(flags.directory === undefined ? flags.config : undefined);
    if (inbox !== undefined) addInboxToHealth(cluster, inbox);
    // A guest of a shared directory would otherwise repair and move data, with other settings than the app's.
    observerOf(cluster).retireController();
    const subject: Subject = {
      cluster,
      feed,
      sampleEveryMs,
      title: flags.directory ?? flags.config,
      mode: canWrite ? 'write' : 'read-only',
      inbox,
      actions: { ...runChangesOf(cluster, flags.config), ...(inbox && inboxActions(inbox)) },
      // Only the app's own process knows how long its calls take.
      latencyNames: ['Quorum read', 'Slowest disk sync'],
      async latencyMs({ members }) {
        const syncsMs = members.flatMap(({ syncMs }) => syncMs ?? []);
        return [await quorumReadMs(cluster), syncsMs.length === 0 ? null : Math.max(...syncsMs)];
      },
      controlsOf({ name, role }) {
        const action = { name: 'transfer', target: name };
        const buttons = [{ label: 'Make leader', action, isDisabled: role !== 'follower' }];
        return { notes: [], buttons: canWrite && !cluster.isOnStore ? buttons : [] };
      },
      demo: () => undefined,
      algorithmName: (algorithm) => algorithm,
    };
    return serveConsole(subject, serving).finally(() => inbox?.database.close());
  };
  return withData(flags, 'running', (cluster) => serve(cluster as Cluster), { log: feed.log });
}

async function quorumReadMs(cluster: Cluster): Promise<number | null> {
  const startMs = performance.now();
  return observerOf(cluster)
    .confirmLeader({ timeoutMs: sampleEveryMs })
    .then(
      () => performance.now() - startMs,
      () => null,
    );
}
