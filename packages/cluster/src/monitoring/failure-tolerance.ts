/** Works out how many more members each group can lose, from the roles and links that the working nodes report. */
import type { NodeRoles } from '@quorate/consensus/format/node-message';

type Working = ReadonlyMap<string, NodeRoles>;
type Link = readonly [string, string];

export interface GroupTolerance {
  readonly group: number;
  readonly failuresTolerated: number;
  /** The members of the group that have no working replica with a vote. */
  readonly missingReplicas: number;
}

/** The pairs of working nodes of which at least one does not hear the other. */
export function brokenLinks(working: Working): readonly Link[] {
  const misses = (node: string, other: string): boolean =>
    working.get(node)?.unheard?.includes(other) === true;
  const nodes = [...working.keys()].sort();
  return nodes
    .flatMap((node, at) => nodes.slice(at + 1).map((other): Link => [node, other]))
    .filter(([node, other]) => misses(node, other) || misses(other, node));
}

/**
 * Has an entry for each group that has a leader and a quorum among the working nodes.
 * @param canStandIn whether writes would go on in time if a quorum depended on this voter
 */
export function toleranceOfGroups(
  working: Working,
  broken: readonly Link[],
  canStandIn: (node: string, group: number) => boolean,
): readonly GroupTolerance[] {
  const votersByGroup = new Map<number, string[]>();
  for (const [node, { voting }] of working)
    for (const group of voting) votersByGroup.set(group, [...(votersByGroup.get(group) ?? []), node]);
  const led = [...working.values()].flatMap(({ leading }) => leading);
  return led.flatMap(([group, quorum, , , named]) => {
    const voters = (votersByGroup.get(group) ?? []).filter((node) => named?.includes(node) ?? true);
    if (voters.length < quorum) return [];
    const size = (named ?? voters).length;
    // The leader may be among those that fail, and a small accept quorum needs a large one for the election.
    const needed = Math.max(quorum, size - quorum + 1);
    const reliable = voters.filter((node) => canStandIn(node, group));
    const failuresTolerated = Math.max(0, countLinked(reliable, broken) - needed);
    return [{ group, failuresTolerated, missingReplicas: size - voters.length }];
  });
}

/** Leaves out the node with the most broken links until the others all hear each other. The result is a lower bound. */
function countLinked(nodes: readonly string[], broken: readonly Link[]): number {
  const ends = broken.filter((link) => link.every((node) => nodes.includes(node))).flat();
  if (ends.length === 0) return nodes.length;
  const brokenAt = (node: string): number => ends.filter((end) => end === node).length;
  return countLinked([...nodes].sort((one, other) => brokenAt(other) - brokenAt(one)).slice(1), broken);
}
