/** Connects the succession of owners to the directory, with its lock and its sockets. */
import type { CodedError, NodeId } from '@quorate/core';
import { guestPrefix } from '@quorate/core/internal';
import type { App } from '../../app/app.ts';
import { patientVersionLoader } from '../../app/app-modules.ts';
import { type CheckedOptions, type ClusterStorage, startTimeoutMsDefault } from '../../options/options.ts';
import { platformOf } from '../../platform/platform.ts';
import type { LocalNodesParts } from '../local/local-nodes.ts';
import type { Claim } from './ownership.ts';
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
  const platform = platformOf(app.clock);
  const withinMs = nodes?.options.startTimeoutMs ?? startTimeoutMsDefault;
  // A symbolic link is followed once. If it were changed to a copy, a takeover would continue from older data.
  let realPath: string | undefined;
  const locate = async (): Promise<string> => {
    realPath ??= await platform.realPath(directory);
    return realPath;
  };
  const claim = async (parts: NonNullable<typeof nodes>, isTakeover: boolean): Promise<Claim> => {
    const storage = parts.options.storage as ClusterStorage;
    // The directory may not exist yet. The claim creates it, or reports why it cannot.
    const path = await locate().catch(() => directory);
    const options = optionsFor({ ...parts.options, storage: { ...storage, directory: path } }, isTakeover);
    const claimed = await claimDirectory({ ...parts, app, options });
    realPath ??= claimed.directory;
    return claimed;
  };
  return new SharedHost({
    app,
    directory,
    onReplaced,
    mayFound: nodes?.options.network !== undefined,
    random: app.runtime.random.fork('shared directory'),
    self: `${guestPrefix}${platform.pid}-${platform.randomBytes(6).toString('hex')}` as NodeId,
    stateMachine: nodes?.options.stateMachine?.href,
    connect: async (socket) => connectIn(platform, await locate(), socket),
    claim: nodes && ((isTakeover) => claim(nodes, isTakeover)),
    loadVersions: patientVersionLoader(withinMs, app.clock),
  });
}

/** `acceptReplayedState` is meant for one start. A takeover may come days later, and has to notice a changed `apply`. */
function optionsFor(options: CheckedOptions, isTakeover: boolean): CheckedOptions {
  return isTakeover ? { ...options, acceptReplayedState: false } : options;
}
