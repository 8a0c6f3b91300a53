/** Connects the app's thread to the members of a cluster with addresses, over TLS. */

import type { Credentials } from '@quorate/consensus/format/roster';
import type { NodeId } from '@quorate/core';
import { accessOf, CertificateFiles, clientPrefix, guestPrefix } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import { patientVersionLoader } from '../../app/app-modules.ts';
import type { Host } from '../../app/host.ts';
import { platformOf } from '../../platform/platform.ts';
import { type DiscoveryParts, discover } from './discovery.ts';
import { NetworkHost } from './network-host.ts';

interface Reaching {
  readonly app: App;
  readonly setHost: (host: Host) => void;
}

const loadMsMax = 60_000;

/** For a process that has reached the nodes of its directory. Without addresses there are no others. */
export async function reachOthers({ app, setHost }: Reaching, nearby: Host): Promise<void> {
  const { network, identity, tuning } = nearby;
  if (network === undefined) return;
  const host = new NetworkHost({
    ...clientOf(app, network),
    ...{ identity, tuning, addresses: network.addresses },
    nearby: { host: nearby, nodes: network.here },
  });
  setHost(host);
  await host.connect(identity.addresses ?? []);
}

/** For a process without a directory. @throws CodedError as `discover` */
export async function reachMembers(
  { app, setHost }: Reaching,
  wanted: Pick<DiscoveryParts, 'seeds' | 'timeoutMs' | 'signal'> & Credentials,
): Promise<void> {
  const client = clientOf(app, wanted);
  const deadlineMs = app.clock.nowMs() + wanted.timeoutMs;
  const { clusterId, roster } = await discover({ ...wanted, ...client, runtime: app.runtime });
  const { groups, epoch, algorithm, members, electionTimeoutMs, heartbeatMs } = roster;
  const named = wanted.seeds.flatMap(([node, address]) =>
    node === undefined ? [] : [[node, address] as const],
  );
  const host = new NetworkHost({
    ...client,
    identity: { clusterId, groups, epoch, algorithm, members },
    tuning: { electionTimeoutMs, heartbeatMs },
    addresses: named,
    seeds: wanted.seeds.flatMap(([node, address]) => (node === undefined ? [address] : [])),
    nearby: undefined,
  });
  setHost(host);
  // An address from a list may be that of a load balancer, so calls go to the members' own addresses.
  await host.connect(roster.addresses, wanted.signal);
  await host.requireLink(deadlineMs - app.clock.nowMs(), wanted.signal);
}

function clientOf(app: App, { secrets, tls }: Credentials) {
  const warn = (message: string): void => app.emit('warning', { message });
  const platform = platformOf(app.clock);
  const files = tls && new CertificateFiles(tls, { signal: app.stopped, warn });
  const prefix =
    (files?.current.access ?? accessOf(secrets[0] ?? '')) === 'client' ? clientPrefix : guestPrefix;
  return {
    app,
    transport: platform.transport(secrets, files),
    self: `${prefix}${platform.randomBytes(12).toString('hex')}` as NodeId,
    loadVersions: patientVersionLoader(loadMsMax, app.clock),
  };
}
