/** Gives a new `Cluster` object its nodes: threads in this process, a place in a shared directory, links to other machines, or etcd. */

import { swapAdvice } from '@quorate/consensus/algorithm';
import type { CodedError } from '@quorate/core';
import { abortedBy } from '@quorate/core/internal';
import type { App } from './app/app.ts';
import { importVersions } from './app/app-modules.ts';
import type { Host } from './app/host.ts';
import { requireServed } from './groups/caller-version.ts';
import { lockStorage } from './hosts/local/cluster-lock.ts';
import { LocalNodes } from './hosts/local/local-nodes.ts';
import { familyWarnings, loopbackWarnings } from './hosts/machines/loopback-name.ts';
import { reachMembers, reachOthers } from './hosts/machines/reach-members.ts';
import { sharedHostOf } from './hosts/shared-directory/shared-directory.ts';
import { StoreHost } from './hosts/store/store-host.ts';
import type { checkConnectOptions } from './options/connect-options.ts';
import type { CheckedNetwork } from './options/network-options.ts';
import type { CheckedOptions } from './options/options.ts';
import { platformOf } from './platform/platform.ts';

/** The `Cluster` object that is being started. */
export interface Starting {
  readonly app: App;
  /** Called before any client runs. From then on the cluster can be stopped. */
  readonly setHost: (host: Host) => void;
  /** Whether the app listens to `node-down`. */
  readonly isDownHeard: () => boolean;
  readonly stop: (error: CodedError) => void;
}

/** How long `connect` waits to learn the version in force. A script has to be able to look at a cluster without a quorum. */
const versionMsMax = 2_000;

/** See `Cluster.start`. @returns the version under which the app calls */
export async function startNodes(starting: Starting, options: CheckedOptions): Promise<number | undefined> {
  const { app, setHost, isDownHeard, stop } = starting;
  const { storage, stateMachine, version, signal } = options;
  requireWanted(signal);
  if (options.network !== undefined) void warnOfLoopback(app, options.network);
  // This comes first, because nodes that open may upgrade the data, which cannot be undone.
  if (version !== undefined && stateMachine !== undefined)
    requireServed(version, await importVersions(stateMachine.href, options.startTimeoutMs, app.clock));
  if (options.store !== undefined) {
    const host = await StoreHost.start(app, options, options.store);
    setHost(host);
    await host.open().finally(() => requireWanted(signal));
  } else if (storage !== 'memory' && storage.shared === true) {
    const host = sharedHostOf({
      app,
      directory: storage.directory,
      nodes: { options, isDownHeard },
      onReplaced: stop,
    });
    setHost(host);
    await host.join(options.startTimeoutMs);
    await reachOthers(starting, host);
    if (host.here.length === 0 && options.omitted?.includes('algorithm') !== true)
      warnGuestOfAlgorithm(app, host.identity.algorithm, options.algorithm);
  } else {
    const locked = await lockStorage(options, app);
    const host = await LocalNodes.start({ app, locked, options, emit: app.emit, isDownHeard });
    setHost(host);
    await host.open();
    await reachOthers(starting, host);
  }
  requireWanted(signal);
  return version ?? app.modules.loaded(stateMachine?.href).at(-1);
}

/** See `Cluster.connect`. @returns the version under which the app calls */
export async function connectToNodes(
  starting: Starting,
  { target, version, timeoutMs, signal }: ReturnType<typeof checkConnectOptions>,
): Promise<number | undefined> {
  const { app, setHost, stop } = starting;
  if ('directory' in target) {
    const host = sharedHostOf({ app, ...target, nodes: undefined, onReplaced: stop });
    setHost(host);
    await host.join(timeoutMs, signal);
    await reachOthers(starting, host);
  } else {
    await reachMembers(starting, { ...target, timeoutMs, signal });
  }
  const limits = { timeoutMs: Math.min(timeoutMs, versionMsMax), ...(signal && { signal }) };
  const inForce = () => app.clients.of(0).versionInForce(limits);
  const found = version ?? (await inForce().catch(() => undefined));
  requireWanted(signal);
  return found;
}

/** The start does not wait for this, because a lookup can take many seconds. */
async function warnOfLoopback(app: App, network: CheckedNetwork): Promise<void> {
  const platform = platformOf(app.clock);
  const hidden = await loopbackWarnings(network, async (host) => (await platform.lookUp(host))[0]);
  for (const message of [...hidden, ...(await familyWarnings(network, platform))])
    if (!app.stopped.aborted) app.emit('warning', { message });
}

/** The owner warns when it opens the directory. This is deferred, so that the app can add its listener first. */
function warnGuestOfAlgorithm(app: App, running: string, wanted: string): void {
  if (running === wanted) return;
  const message = `the cluster in the shared directory runs ${running}, which takes precedence over the options. ${swapAdvice(running, wanted)}`;
  app.clock.defer(() => app.emit('warning', { message }));
}

function requireWanted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw abortedBy(signal);
}
