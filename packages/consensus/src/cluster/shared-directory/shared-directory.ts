/** Connects the succession of owners to the real directory, with its lock and its sockets. */
import { randomBytes } from 'node:crypto';
import type { CodedError, NodeId } from '@quorate/core';
import { guestPrefix } from '../../format/names.ts';
import type { App } from '../app.ts';
import { importVersions } from '../app-modules.ts';
import type { LocalNodesParts } from '../local/local-nodes.ts';
import type { CheckedOptions } from '../options.ts';
import { SharedHost } from './shared-host.ts';
import { claimDirectory, connectIn } from './socket-folder.ts';

export interface SharedDirectoryParts {
  readonly app: App;
  readonly directory: string;
  /** Undefined for a process that never runs the nodes. */
  readonly nodes: Pick<LocalNodesParts, 'options' | 'isDownHeard'> | undefined;
  readonly onReplaced: (error: CodedError) => void;
}

/** For a process without the option `startTimeoutMs`. */
const loadMsDefault = 60_000;

export function sharedHostOf({ app, directory, nodes, onReplaced }: SharedDirectoryParts): SharedHost {
  const withinMs = nodes?.options.startTimeoutMs ?? loadMsDefault;
  return new SharedHost({
    app,
    directory,
    onReplaced,
    random: app.runtime.random.fork('shared directory'),
    self: `${guestPrefix}${process.pid}-${randomBytes(6).toString('hex')}` as NodeId,
    stateMachine: nodes?.options.stateMachine?.href,
    connect: (socket) => connectIn(directory, socket),
    claim:
      nodes &&
      ((isTakeover) => claimDirectory({ ...nodes, app, options: optionsFor(nodes.options, isTakeover) })),
    loadVersions: (module) => importVersions(module, withinMs),
  });
}

/** `acceptReplayedState` is meant for one start. A takeover may come days later, and has to notice a changed `apply`. */
function optionsFor(options: CheckedOptions, isTakeover: boolean): CheckedOptions {
  return isTakeover ? { ...options, acceptReplayedState: false } : options;
}
