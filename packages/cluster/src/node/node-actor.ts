/** The actor of a node in its worker thread: provides the disk and the app's modules to `run-node.ts`. */

import { loadProtocol, protocolSource } from '@quorate/consensus/algorithm';
import type {
  DiskFaultMessage,
  MachineMessage,
  NodeArgument,
  SpawnMessage,
} from '@quorate/consensus/format/node-message';
import type { Credentials } from '@quorate/consensus/format/roster';
import { HandlerPool } from '@quorate/consensus/handlers/handler-pool';
import { setThreadMark } from '@quorate/consensus/state/apply-mark';
import { type Behavior, defineActor, messageOf } from '@quorate/core';
import { CertificateFiles, LinkAcceptor, type LoadOptions, type Transport } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import { faultyFileSystem, MemoryFileSystem, tracingFileSystem } from '@quorate/storage/internal';
import type { GuestsMessage } from '../format/guest-versions.ts';
import { asServiceActor } from '../groups/service-actor.ts';
import { type Platform, platformOf } from '../platform/platform.ts';
import { traceNowMs, traceWriter } from './disk-trace.ts';
import { nodeLoader } from './node-loader.ts';
import { NodeMachines } from './node-machines.ts';
import { hasType, requireApp, runNode } from './run-node.ts';
import { SideTrials } from './side-trials.ts';

const threadTypes = [
  'disk-conditions',
  'try-machine',
  'supply-machine',
  'spawn-service',
  'guest-versions',
] as const;

export default defineActor<unknown, unknown>(async (context): Promise<Behavior<unknown, unknown>> => {
  const argument = context.argument as NodeArgument;
  const platform = platformOf(context.clock);
  platform.replaceGlobals?.();
  setThreadMark(argument.applyMark);
  const protocolCode = platform.outliveAppErrors(context.log);
  let isOpen = false;
  // A start that gets no descriptor fails and names the cause. A running node waits for one.
  const disk = faultyFileSystem(
    baseFileSystem(argument, platform, () => isOpen),
    {
      clock: context.clock,
      random: context.random,
    },
  );
  const { stateMachine, loadUntilMs = Number.POSITIVE_INFINITY } = argument;
  const loadOptions = (): LoadOptions => (isOpen ? {} : { withinMs: loadUntilMs - context.clock.wallMs() });
  const isRestartable = argument.directory !== undefined;
  const loader = nodeLoader(context, platform, { isOpen: () => isOpen, isRestartable });
  const handlers = new HandlerPool(context, platform.startHandlerThread);
  if (argument.handlerLibrary !== undefined) handlers.startAhead(argument.handlerLibrary);
  const machines = new NodeMachines(argument, loader, handlers);
  const { guestSocket: path, clusterId, network } = argument;
  const guests = path === undefined ? undefined : await acceptGuests(path, clusterId, platform);
  // Without addresses, all members are threads of this process. A simulation may model separate clocks.
  const isInOneProcess = argument.tuning.isNetworked !== true && argument.tuning.sharesClock !== false;
  const rules = { protocols: argument.protocols, isNetworked: argument.tuning.isNetworked === true };
  const trials = new SideTrials(context.clock);
  const { behavior, services } = await runNode(context, {
    ...argument,
    network: network && {
      ...network,
      runtime: platform.nodeRuntime(),
      transport: transportOf(network, platform),
    },
    fileSystem: disk,
    directory: argument.directory ?? `/${context.node}`,
    isOnDisk: argument.directory !== undefined,
    machine: stateMachine === undefined ? undefined : await machines.loadUrl(stateMachine, loadOptions()),
    loadMachine: (key) => machines.load(key),
    canRun: (key, version) => machines.canRun(key, version),
    hasMachine: (key) => machines.keys().includes(key),
    machineOf: (key) => machines.moduleOf(key),
    guestsLevel: () => machines.guestsLevel,
    mayHaveGuests: guests !== undefined && argument.diskId !== undefined,
    machines,
    gauge: platform.memoryGauge(),
    nodeVersion: platform.nodeVersion,
    loadProtocol: async (algorithm) => {
      const source = protocolSource(algorithm, rules);
      protocolCode.add(source);
      return loadProtocol(source, loadOptions(), loader);
    },
    obstacleToSwap: async (plan) => trials.obstacleToSwap(protocolSource(plan.algorithm, rules), plan),
    tuning: {
      ...argument.tuning,
      sharesClock: isInOneProcess,
      sharesWallClock: isInOneProcess,
      sparesFollowers: isInOneProcess && argument.tuning.sparesFollowers !== false,
    },
  }).catch((error: unknown) => {
    guests?.close();
    throw error;
  });
  isOpen = true;
  // A socket cannot ring the bell of a parked thread.
  if (isInOneProcess && guests === undefined) platform.allowParking?.();
  const spawn = async ({ name, module, argument: given, steps }: SpawnMessage): Promise<void> =>
    services.spawn(name, asServiceActor((await loader.loadModule(module))['default'], module), given, steps);
  for (const service of argument.services ?? [])
    spawn(service).catch((error) =>
      context.log.error(`${service.name} cannot run`, { error: messageOf(error) }),
    );
  return {
    ...behavior,
    stopped() {
      guests?.close();
      return behavior.stopped?.();
    },
    receive(message, from) {
      if (!hasType<DiskFaultMessage | MachineMessage | SpawnMessage | GuestsMessage>(message, threadTypes))
        return behavior.receive(message, from);
      requireApp(from);
      if (message.type === 'spawn-service') return spawn(message);
      if (message.type === 'guest-versions') return machines.noteGuests(message);
      if (message.type !== 'disk-conditions') return machines.receive(message);
      return disk.set(message.conditions);
    },
  };
});

/** The files are watched until the thread ends. The app's thread watches them too, and gives the warnings. */
function transportOf({ secrets, tls }: Credentials, platform: Platform): Transport {
  const watch = { signal: new AbortController().signal, warn: () => undefined };
  return platform.transport(secrets, tls && new CertificateFiles(tls, watch));
}

function baseFileSystem(
  { directory, traceFile }: NodeArgument,
  platform: Platform,
  mayWait: () => boolean,
): FileSystem {
  if (directory === undefined) return new MemoryFileSystem();
  if (traceFile === undefined) return platform.nodeDisk(mayWait);
  return tracingFileSystem(platform.nodeDisk(mayWait), traceWriter(traceFile), {
    nowMs: traceNowMs,
    withBytes: true,
  });
}

/** Links the guests that connect at `path` to this node. `close` also closes their connections. */
async function acceptGuests(path: string, clusterId: string, platform: Platform): Promise<{ close(): void }> {
  const acceptor = new LinkAcceptor({ runtime: platform.nodeRuntime(), clusterId });
  const listener = await platform.listenAt(path, (stream) => acceptor.accept(stream));
  return {
    close() {
      listener.close();
      acceptor.close();
    },
  };
}
