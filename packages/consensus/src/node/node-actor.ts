/** The actor of a node in its worker thread: opens the node's disk and runs the replicas of its groups. */

import {
  type Behavior,
  CodedError,
  defineActor,
  type LoadOptions,
  loadModule,
  messageOf,
  type NodeId,
  outliveUnhandledRejections,
} from '@quorate/core';
import {
  DiskReserve,
  type DiskThread,
  type FileSystem,
  faultyFileSystem,
  MemoryFileSystem,
  startDiskThread,
  tracingFileSystem,
} from '@quorate/storage';
import { loadProtocol } from '../algorithm.ts';
import type {
  DiskFaultMessage,
  DoubtsMessage,
  MachineMessage,
  NodeArgument,
  ReportMessage,
  SavingMessage,
  SpawnMessage,
} from '../format/node-message.ts';
import { asServiceActor } from '../groups/service-actor.ts';
import type { OpenedReplica } from '../replica/open-replica.ts';
import { traceNowMs, traceWriter } from './disk-trace.ts';
import { loadMachine, NodeMachines } from './node-machines.ts';
import { doubtsOf, NodeReporter } from './node-report.ts';
import { NodeSaving } from './node-saving.ts';
import { openNode } from './open-node.ts';
import { ProtocolCode } from './protocol-code.ts';
import { ServiceHost } from './service-host.ts';

export default defineActor<unknown, unknown>(async (context): Promise<Behavior<unknown, unknown>> => {
  const argument = context.argument as NodeArgument;
  // A rejected promise or failed timer that the state machine left behind says nothing about the replicated state. If
  // it ended the thread, the same command would end one replica after the other.
  const protocolCode = new ProtocolCode();
  outliveUnhandledRejections(
    (error) =>
      context.log.error('an error was thrown, or a promise rejected, and nobody handled it', { error }),
    (broken) => protocolCode.hasThrown(broken),
    (error) => protocolCode.isInterruptedBy(error),
  );
  const disk = faultyFileSystem(baseFileSystem(argument), { clock: context.clock, random: context.random });
  const { stateMachine, loadUntilMs = Number.POSITIVE_INFINITY } = argument;
  let isOpen = false;
  const loadOptions = (): LoadOptions => (isOpen ? {} : { withinMs: loadUntilMs - context.clock.wallMs() });
  const machines = new NodeMachines(argument.stateMachines);
  const directory = argument.directory ?? `/${context.node}`;
  // A start writes to the log, and no file can be removed from a full disk until it has succeeded.
  await new DiskReserve(disk, directory).release();
  let first: OpenedReplica | undefined;
  const reporter = new NodeReporter(context.clock, argument.countFrom);
  const { isStarting = false } = argument;
  const saving = new NodeSaving(context.clock, { isOnDisk: argument.directory !== undefined, isStarting });
  const behavior = await openNode(context, {
    clusterId: argument.clusterId,
    diskId: argument.diskId,
    fileSystem: disk,
    directory,
    machine: stateMachine === undefined ? undefined : await loadMachine(stateMachine, loadOptions()),
    loadMachine: (key) => machines.load(key),
    groups: argument.groups,
    countFrom: argument.countFrom,
    nodeVersion: process.version,
    acceptReplayedState: argument.acceptReplayedState,
    epoch: argument.epoch,
    joins: argument.joins,
    loadProtocol: (algorithm) => {
      protocolCode.add(algorithm);
      return loadProtocol(algorithm, loadOptions());
    },
    tuning: argument.tuning,
    onOpened: (opened) => {
      first ??= opened;
      reporter.opened(opened);
      saving.replicas.set(opened.group, opened.replica);
    },
    onClosed: (group) => {
      reporter.closed(group);
      saving.replicas.delete(group);
    },
    onSynced: (durationMs) => reporter.synced(durationMs),
    saving,
  });
  isOpen = true;
  const services = new ServiceHost(context, {
    fileSystem: disk,
    directory,
    isBackingUp: behavior.isBackingUp,
    members: (): readonly NodeId[] => first?.replica.run.epoch.members ?? [],
    loadMachine: (key) => machines.load(key),
    tuning: argument.tuning,
  });
  const spawn = async ({ name, module, argument: given }: SpawnMessage): Promise<void> =>
    services.spawn(name, asServiceActor((await loadModule(module))['default'], module), given);
  for (const service of argument.services ?? [])
    spawn(service).catch((error) =>
      context.log.error(`${service.name} cannot run`, { error: messageOf(error) }),
    );
  return {
    ...behavior,
    async stopped() {
      services.stop();
      await saving.saveAll();
      return behavior.stopped?.();
    },
    receive(message, from) {
      if (asksForReport(message)) return reporter.answer(message);
      if (!isOfApp(message)) return behavior.receive(message, from);
      if (!from.address.startsWith('app/'))
        throw new CodedError('ERR_FRAME_INVALID', 'faults and modules come from the app', {});
      if (message.type === 'spawn-service') return spawn(message);
      if (message.type === 'report-doubts') return doubtsOf(reporter.replicas);
      if (message.type === 'cluster-started' || message.type === 'cluster-stops')
        return saving.receive(message);
      if (message.type !== 'disk-conditions') return machines.receive(message);
      return disk.set(message.conditions);
    },
  };
});

function baseFileSystem({ directory, traceFile }: NodeArgument): FileSystem {
  if (directory === undefined) return new MemoryFileSystem();
  if (traceFile === undefined) return ownDisk();
  return tracingFileSystem(ownDisk(), traceWriter(traceFile), { nowMs: traceNowMs, withBytes: true });
}

let diskThread: DiskThread | undefined;

/** Each node's disk has a thread of its own, so that a disk that hangs blocks no other node. */
function ownDisk(): FileSystem {
  diskThread ??= startDiskThread();
  return diskThread.fileSystem;
}

function asksForReport(message: unknown): message is ReportMessage {
  const type = (message as { readonly type?: unknown } | null | undefined)?.type;
  return type === 'report-metrics' || type === 'report-roles';
}

function isOfApp(
  message: unknown,
): message is DiskFaultMessage | MachineMessage | SpawnMessage | SavingMessage | DoubtsMessage {
  const type = (message as { readonly type?: unknown } | null | undefined)?.type;
  return (
    type === 'disk-conditions' ||
    type === 'cluster-started' ||
    type === 'cluster-stops' ||
    type === 'report-doubts' ||
    type === 'try-machine' ||
    type === 'supply-machine' ||
    type === 'spawn-service'
  );
}
