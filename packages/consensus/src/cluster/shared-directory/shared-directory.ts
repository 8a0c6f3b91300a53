/** Connects the succession of owners to the real directory, with its lock and its sockets. */
import { randomBytes } from 'node:crypto';
import { type CodedError, loadModule, type NodeId } from '@quorate/core';
import { guestPrefix } from '../../format/names.ts';
import { servedVersionsOf } from '../../state/machine-versions.ts';
import { asStateMachineDefinition } from '../../state-machine.ts';
import type { App } from '../app.ts';
import type { LocalNodesParts } from '../local/local-nodes.ts';
import { SharedHost } from './shared-host.ts';
import { claimDirectory, connectIn } from './socket-folder.ts';

export interface SharedDirectoryParts {
  readonly app: App;
  readonly directory: string;
  /** Undefined for a process that never runs the nodes. */
  readonly nodes: Pick<LocalNodesParts, 'options' | 'isDownHeard'> | undefined;
  readonly onReplaced: (error: CodedError) => void;
}

export function sharedHostOf({ app, directory, nodes, onReplaced }: SharedDirectoryParts): SharedHost {
  return new SharedHost({
    app,
    directory,
    onReplaced,
    random: app.runtime.random.fork('shared directory'),
    self: `${guestPrefix}${process.pid}-${randomBytes(6).toString('hex')}` as NodeId,
    stateMachine: nodes?.options.stateMachine?.href,
    connect: (socket) => connectIn(directory, socket),
    claim: nodes && (() => claimDirectory({ ...nodes, app })),
    loadVersions: async (module) =>
      servedVersionsOf(asStateMachineDefinition((await loadModule(module))['default'], module)),
  });
}
