/** Connects the app's thread to the members of a cluster with addresses, over TLS. */
import { randomBytes } from 'node:crypto';
import type { NodeId } from '@quorate/core';
import { accessOf, clientPrefix, guestPrefix, tlsTransport } from '@quorate/core/internal';
import type { App } from '../app.ts';
import { importVersions } from '../app-modules.ts';
import type { Host } from '../host.ts';
import { type DiscoveryParts, discover } from './discovery.ts';
import { NetworkHost, type NetworkHostParts } from './network-host.ts';

interface Reaching {
  readonly app: App;
  readonly setHost: (host: Host) => void;
  /** For the simulation. Default: TLS, and a random name. */
  readonly client?: Pick<NetworkHostParts, 'app' | 'transport' | 'self' | 'loadVersions'>;
}

const loadMsMax = 60_000;

/** For a process that has reached the nodes of its directory. Without addresses there are no others. */
export async function reachOthers({ app, setHost, client }: Reaching, nearby: Host): Promise<void> {
  const { network, identity, tuning } = nearby;
  if (network === undefined) return;
  const host = new NetworkHost({
    ...(client ?? clientOf(app, network.secrets)),
    ...{ identity, tuning, addresses: network.addresses },
    nearby: { host: nearby, nodes: network.here },
  });
  setHost(host);
  await host.connect(identity.addresses ?? []);
}

/** For a process without a directory. @throws CodedError as `discover` */
export async function reachMembers(
  { app, setHost, client: given }: Reaching,
  wanted: Pick<DiscoveryParts, 'seeds' | 'timeoutMs' | 'signal'> & { readonly secrets: readonly string[] },
): Promise<void> {
  const client = given ?? clientOf(app, wanted.secrets);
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
    nearby: undefined,
  });
  setHost(host);
  // An address from a list may be that of a load balancer, so from here on the members' own addresses are used.
  await host.connect(roster.addresses, wanted.signal);
  await host.requireLink(deadlineMs - app.clock.nowMs(), wanted.signal);
}

function clientOf(app: App, secrets: readonly string[]) {
  const prefix = accessOf(secrets[0] ?? '') === 'client' ? clientPrefix : guestPrefix;
  return {
    app,
    transport: tlsTransport(secrets),
    self: `${prefix}${randomBytes(12).toString('hex')}` as NodeId,
    loadVersions: (module: string) => importVersions(module, loadMsMax),
  };
}
