/** The actor of an instance's node in its worker thread: provides the store and the app's modules to `store-node.ts`. */

import type { MachineMessage, SpawnMessage } from '@quorate/consensus/format/node-message';
import { HandlerPool } from '@quorate/consensus/handlers/handler-pool';
import { setThreadMark } from '@quorate/consensus/state/apply-mark';
import { type Behavior, defineActor, messageOf } from '@quorate/core';
import type { Environment } from '../../groups/environment.ts';
import { asServiceActor } from '../../groups/service-actor.ts';
import { nodeLoader } from '../../node/node-loader.ts';
import { NodeMachines } from '../../node/node-machines.ts';
import { hasType, requireApp } from '../../node/run-node.ts';
import { platformOf } from '../../platform/platform.ts';
import type { RowMessage } from '../format/actor-rows.ts';
import type { EngineArgument } from '../format/messages.ts';
import { StoreNode } from './store-node.ts';

const threadTypes = ['try-machine', 'supply-machine', 'spawn-service'] as const;

export default defineActor<unknown, unknown>(async (context): Promise<Behavior<unknown, unknown>> => {
  const argument = context.argument as EngineArgument;
  const { storage, seen, stateMachine, loadWithinMs: withinMs } = argument;
  const platform = platformOf(context.clock);
  platform.replaceGlobals?.();
  setThreadMark(argument.applyMark);
  platform.outliveAppErrors(context.log);
  let isOpen = false;
  const loader = nodeLoader(context, platform, { isOpen: () => isOpen, isRestartable: true });
  const handlers = new HandlerPool(context, platform.startHandlerThread);
  const machines = new NodeMachines(argument, loader, handlers);
  const machine = stateMachine === undefined ? undefined : await machines.loadUrl(stateMachine, { withinMs });
  const instance = {
    seen: seen.commit,
    isTool: argument.isTool,
    routineWarnings: new Set<string>(),
    warn: (message: string) => context.log.warn(message),
  };
  const nonce = (): string => platform.randomBytes(12).toString('base64url');
  const rows =
    'postgres' in storage && seen.rows !== undefined
      ? await (await import('../rows/node-rows.ts')).NodeRows.create({
          options: storage.postgres,
          clock: context.clock,
          writer: nonce(),
          instance: { ...instance, seen: seen.rows },
          machines,
        })
      : undefined;
  const openRows: Environment['openRows'] =
    rows &&
    (async (...given) => {
      const { clientOnNode } = await import('../rows/client/node-client.ts');
      return clientOnNode(context, rows.link.ended, () => machines.keys(), withinMs).open(...given);
    });
  const node = new StoreNode(context, {
    ...argument,
    ...argument.place,
    // After an update in place the argument can come from 0.9.0, which has another name for this flag.
    tuning: { ...argument.tuning, isOnStore: true },
    store: await platform.openStore(storage, { access: 'create', instance, rows: rows?.link }),
    rows,
    openRows,
    seenRecord: seen.record,
    name: `${platform.hostname()}/${platform.pid}`,
    nonce,
    machine,
    gauge: platform.memoryGauge(),
    machineOf: (key) => machines.moduleOf(key),
    loadMachine: (key) =>
      rows === undefined ? machines.load(key) : machines.load(key).then((one) => rows.admitMachine(key, one)),
  });
  isOpen = true;
  const spawn = async ({ name, module, argument: given }: SpawnMessage): Promise<void> =>
    node.services.spawn(name, asServiceActor((await loader.loadModule(module))['default'], module), given);
  for (const service of argument.services ?? [])
    spawn(service).catch((error) =>
      context.log.error(`${service.name} cannot run`, { error: messageOf(error) }),
    );
  const behavior = node.behavior();
  return {
    ...behavior,
    receive(message, from) {
      // Service actors reach the rows through a client of the node itself.
      if (from.address !== context.self.address || !hasType<RowMessage>(message, ['rows'])) requireApp(from);
      if (!hasType<MachineMessage | SpawnMessage>(message, threadTypes))
        return behavior.receive(message, from);
      return message.type === 'spawn-service' ? spawn(message) : machines.receive(message);
    },
  };
});
