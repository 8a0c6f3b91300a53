/** Reads durable actors from a backup or a stopped directory. */
import type { StoredCluster } from '@quorate/cluster/maintenance/inspection/stored-cluster';
import { CodedError, messageOf } from '@quorate/core';
import { type ActorGroup, logsEffects } from '../actors/message.ts';
import { ActorInspector } from './actor-inspector.ts';
import passiveMachine, { passiveVersioned } from './passive-machine.ts';

/**
 * @param use may use the inspector until it settles
 * @throws CodedError ERR_NOT_FOUND; ERR_MODULE_INVALID if only the app's code can tell the state
 */
export async function inspectStoredActors<Result extends object>(
  stored: StoredCluster,
  name: string,
  use: (inspector: ActorInspector) => Promise<Result>,
): Promise<Result> {
  const version = stored.versions.get(name);
  if (version === undefined) throw notStored(stored, name);
  let [needsCode, isRead] = [false, false];
  const onNeedsCode = (): void => {
    needsCode = true;
  };
  const machine = logsEffects(version) ? passiveMachine : passiveVersioned(version, onNeedsCode);
  const result = await stored
    .withQueries(name, machine, (ask) => {
      if (needsCode) throw codeNeeded(name);
      // An app may have given this version to a state machine of its own.
      if (logsEffects(version) && ask(['name']) === '') throw new Error('it was never opened as such');
      isRead = true;
      const group: ActorGroup = {
        query: async (query) => ask(query),
        propose: () => Promise.reject(new CodedError('ERR_STOPPED', 'a change needs a running cluster', {})),
      };
      return use(new ActorInspector(name, group, {}));
    })
    .catch((cause: unknown) => {
      if (isRead) throw cause;
      if (needsCode) throw codeNeeded(name);
      const line = `the group ${name} cannot be read as durable actors: ${messageOf(cause)}`;
      throw new CodedError(
        cause instanceof CodedError ? cause.code : 'ERR_FOREIGN_DATA',
        line,
        { name },
        { cause },
      );
    });
  if (result === undefined) throw notStored(stored, name);
  return result;
}

function notStored({ versions }: StoredCluster, name: string): CodedError {
  const line = `no group ${name} is stored here; found: ${[...versions.keys()].join(', ') || 'none'}`;
  return new CodedError('ERR_NOT_FOUND', line, { name });
}

function codeNeeded(name: string): CodedError {
  const line = `${name} has a version, and calls in its log that only the app's code can replay: look at the running cluster, or at a backup`;
  return new CodedError('ERR_MODULE_INVALID', line, { name });
}
