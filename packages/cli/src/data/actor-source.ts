/** Reaches the actors of one definition, in a running cluster or in stored data. */
import type { Cluster } from '@quorate/cluster';
import { CodedError, hasCode } from '@quorate/core';
import type { ActorInspector, StoredServices } from '@quorate/services/internal';
import type { Limits } from '../commands/client-command.ts';
import type { DataSource } from './data-command.ts';

/** Stored data opens one group at a time, so `use` must not read another. */
export async function withInspector<Result extends object>(
  source: DataSource,
  name: string,
  limits: Partial<Limits>,
  use: (inspector: ActorInspector) => Promise<Result>,
): Promise<Result> {
  const { findRunningActors, inspectStoredActors } = await import('@quorate/services/internal');
  if ('stored' in source && source.stored) return inspectStoredActors(source.stored, name, use);
  return use(await (await findRunningActors(source as Cluster, limits)).inspect(name));
}

/** An overview of stored data would have to replay every group. */
export function nameNeeded({ stored }: StoredServices, what: string): CodedError {
  const names = [...(stored?.versions.keys() ?? [])].join(', ') || 'none';
  const line = `for a stopped directory or a backup, give the name of a ${what}; its groups: ${names}`;
  return new CodedError('ERR_OPTION_INVALID', line);
}

/** The actor that awaits the outcome of a job. */
export async function ownerOfJob(
  source: DataSource,
  jobId: string,
  limits: Partial<Limits>,
): Promise<{ readonly name: string; readonly id: string } | undefined> {
  const name = (await import('@quorate/services/internal')).definitionOfJob(jobId);
  if (name === undefined) return undefined;
  try {
    const { id } = await withInspector(source, name, limits, async (one) => ({
      id: await one.ownerOf(jobId),
    }));
    return id === undefined ? undefined : { name, id };
  } catch (error) {
    // Only a definition with `version` needs its module, and such actors await no jobs.
    if (hasCode(error, 'ERR_NOT_FOUND') || hasCode(error, 'ERR_MODULE_INVALID')) return undefined;
    throw error;
  }
}
