/** Whether a cluster can still go back to an earlier release of Quorate, for `quorate status`. */
import type { Formats } from '@quorate/consensus/internal';
import { field } from './layout.ts';

/** The earlier releases that can open the data, the oldest first; null if that is not known. */
export type RollbackTo = readonly string[] | null;

/** These refuse a prefix whose actors are rows, whatever formats its log has. */
const releasesWithoutRows = ['0.2.0', '0.3.0', '0.4.0', '0.5.0'];

/** @param told by each member or instance; undefined from a release that does not tell */
export async function rollbackOf(
  told: readonly (Formats | undefined)[],
  hasRows = false,
): Promise<RollbackTo> {
  const { releasesThatOpen } = await import('@quorate/consensus/internal');
  const inUse = told.filter((formats) => formats !== undefined);
  if (inUse.length === 0) return null;
  return releasesThatOpen(inUse).filter((release) => !hasRows || !releasesWithoutRows.includes(release));
}

export function rollbackLines(releases: RollbackTo): string[] {
  if (releases === null)
    return field('Rollback', 'unknown: that needs a working cluster with this release in it');
  if (releases.length === 0)
    return field('Rollback', 'only from a backup: no earlier release of Quorate can open the data');
  return field('Rollback', `possible, to Quorate ${releases.join(' or ')}`);
}
