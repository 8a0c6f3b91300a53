/** Combines the logs that several survivors have of one epoch, by the rule that a new leader among them would follow. */
import type { Entry, RecoveredState } from '@quorate/consensus/protocols/protocol';

export type SurvivingLog = Pick<RecoveredState, 'snapshot' | 'entries'>;

/**
 * The entries after `appliedIndex`, up to the first gap. If the logs are those of a quorum, they include every entry that
 * was acknowledged. Multi-Paxos takes the highest ballot in each slot [PaxosSimple §2.2]. Any other algorithm takes the
 * most up-to-date log as a whole [Raft §5.4.1].
 */
export function* survivingEntries(
  algorithm: string,
  logs: readonly SurvivingLog[],
  appliedIndex: number,
): Generator<Entry> {
  const lastOf = ({ entries, snapshot }: SurvivingLog) => entries.at(-1) ?? snapshot;
  const ranked = logs
    .filter(({ snapshot }) => snapshot.index <= appliedIndex)
    .sort((one, other) => lastOf(other).reign - lastOf(one).reign || lastOf(other).index - lastOf(one).index);
  const byIndex = new Map<number, Entry>();
  for (const { entries } of algorithm === 'multi-paxos' ? ranked : ranked.slice(0, 1))
    for (const entry of entries)
      if (entry.reign > (byIndex.get(entry.index)?.reign ?? -1)) byIndex.set(entry.index, entry);
  for (let next = byIndex.get(appliedIndex + 1); next !== undefined; next = byIndex.get(next.index + 1))
    yield next;
}
