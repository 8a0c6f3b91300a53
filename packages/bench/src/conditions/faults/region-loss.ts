/** The fault that takes all nodes of one region away at once. */
import { invariant, optionInvalid } from '@quorate/core';
import type { Links, StorageKind } from '../../measurement/result.ts';
import { readSettings } from '../read-settings.ts';
import type { Fault, Scene, Struck } from './scene.ts';

const option = '--faults';

export const regionLoss: Fault = {
  name: 'region-loss',
  sentence:
    "cuts off and kills the nodes of the leader's region, or with :of=NAME of that one, and later restarts them; needs --round-trips",
  nodesMin: 2,
  isKill: true,
  strike: (scene) => loseRegion(scene.regions?.get(scene.leader), scene),
};

export const isRegionLoss = (text: string): boolean => text.split(':')[0] === regionLoss.name;

/** @throws CodedError `ERR_OPTION_INVALID` */
export function readRegionLoss(text: string): Fault {
  const region = regionIn(text);
  if (region === undefined) return regionLoss;
  return { ...regionLoss, name: text, strike: (scene) => loseRegion(region, scene) };
}

function regionIn(text: string): string | undefined {
  const pairs = text.split(':').slice(1);
  return readSettings(option, text, { name: regionLoss.name, pairs, keys: ['of'] })['of'];
}

/** @throws CodedError `ERR_OPTION_INVALID` */
export function requireRegions(
  faults: readonly Fault[],
  { regions, storage }: Links & { readonly storage: StorageKind },
): void {
  for (const { name } of faults.filter((fault) => isRegionLoss(fault.name))) {
    if (regions === undefined) throw optionInvalid(option, name, 'only with --round-trips');
    if (storage === 'memory') throw optionInvalid('--storage', storage, `disk, with ${name}`);
    const region = regionIn(name);
    if (region !== undefined && !regions.includes(region))
      throw optionInvalid(option, name, `a region that has nodes: ${[...new Set(regions)].join(', ')}`);
  }
}

async function loseRegion(region: string | undefined, { faults, regions }: Scene): Promise<Struck> {
  invariant(region !== undefined && regions !== undefined, 'region-loss is planned only with regions');
  const nodes = [...regions.keys()];
  const lost = nodes.filter((node) => regions.get(node) === region);
  // The cuts also separate the clients in that region from the other nodes.
  await faults.partition([lost, nodes.filter((node) => !lost.includes(node))]);
  await Promise.all(lost.map((node) => faults.kill(node)));
  const mend = async (): Promise<void> => {
    await faults.heal();
    await Promise.all(lost.map((node) => faults.restart(node)));
  };
  return { target: `${lost.join(',')} in ${region}`, mend };
}
