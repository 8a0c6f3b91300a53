/** The actor of an instance's node in its worker thread: provides the real etcd and the app's modules to `engine-node.ts`. */
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { type Behavior, defineActor, loadModule, messageOf, outliveUnhandledRejections } from '@quorate/core';
import type { MachineMessage, SpawnMessage } from '../../format/node-message.ts';
import { asServiceActor } from '../../groups/service-actor.ts';
import { threadMemory } from '../../node/memory/thread-memory.ts';
import { NodeMachines } from '../../node/node-machines.ts';
import { ProtocolCode } from '../../node/protocol-code.ts';
import { hasType, requireApp } from '../../node/run-node.ts';
import { openEtcdStore } from '../client/etcd-store.ts';
import type { EngineArgument } from '../format/messages.ts';
import { EngineNode } from './engine-node.ts';

const threadTypes = ['try-machine', 'supply-machine', 'spawn-service'] as const;

export default defineActor<unknown, unknown>(async (context): Promise<Behavior<unknown, unknown>> => {
  const argument = context.argument as EngineArgument;
  const { etcd, stateMachine, loadWithinMs: withinMs } = argument;
  // As on any node, a promise or timer that the state machine left behind must not end the thread.
  const ownCode = new ProtocolCode();
  outliveUnhandledRejections(
    (error) => context.log.error('uncaught exception or unhandled promise rejection', { error }),
    (broken) => ownCode.hasThrown(broken),
    (error) => ownCode.isInterruptedBy(error),
  );
  const machines = new NodeMachines(argument);
  const machine = stateMachine === undefined ? undefined : await machines.loadUrl(stateMachine, { withinMs });
  const node = new EngineNode(context, {
    ...argument,
    store: await openEtcdStore(etcd),
    prefix: etcd.prefix,
    upgradeDelayMs: etcd.upgradeDelayMs,
    name: `${hostname()}/${process.pid}`,
    nonce: () => randomBytes(12).toString('base64url'),
    machine,
    gauge: threadMemory(),
    loadMachine: (key) => machines.load(key),
  });
  const spawn = async ({ name, module, argument: given }: SpawnMessage): Promise<void> =>
    node.services.spawn(name, asServiceActor((await loadModule(module))['default'], module), given);
  for (const service of argument.services ?? [])
    spawn(service).catch((error) =>
      context.log.error(`${service.name} cannot run`, { error: messageOf(error) }),
    );
  const behavior = node.behavior();
  return {
    ...behavior,
    receive(message, from) {
      requireApp(from);
      if (!hasType<MachineMessage | SpawnMessage>(message, threadTypes))
        return behavior.receive(message, from);
      return message.type === 'spawn-service' ? spawn(message) : machines.receive(message);
    },
  };
});
