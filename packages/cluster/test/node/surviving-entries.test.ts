import { expect, test } from 'vitest';
import type { LogIndex, Reign } from '../../../consensus/src/protocols/protocol.ts';
import { type SurvivingLog, survivingEntries } from '../../src/node/surviving-entries.ts';

/** A log with these reigns from index 1 on, where 0 is a gap. */
function logOf(reigns: readonly number[]): SurvivingLog {
  const entries = reigns.map((reign, at) => ({
    index: (at + 1) as LogIndex,
    reign: reign as Reign,
    timeMs: 0,
    payload: new Uint8Array(0),
  }));
  return {
    snapshot: { index: 0 as LogIndex, reign: 0 as Reign },
    entries: entries.filter(({ reign }) => reign > 0),
  };
}

test.each([
  ['raft', 'takes the longer log of one term', [1], [1, 1], [1, 1]],
  ['raft', 'drops the longer log of a deposed leader', [1, 1, 1], [1, 2], [1, 2]],
  ['raft', 'keeps an entry that a later term has committed', [1, 3], [1, 2, 4], [1, 2, 4]],
  ['multi-paxos', 'fills the gaps of one log from another', [1, 0, 1], [0, 1], [1, 1, 1]],
  ['multi-paxos', 'takes the highest ballot of each slot', [1, 3], [1, 2, 4], [1, 3, 4]],
  ['multi-paxos', 'stops at a slot that no log has', [1, 0, 1], [1], [1]],
])('%s %s', (algorithm, _, one, other, expected) => {
  const logs = [one, other].map(logOf);
  for (const ordered of [logs, [...logs].reverse()])
    expect([...survivingEntries(algorithm, ordered, 0)].map(({ reign }) => reign)).toEqual(expected);
});
