import { expect, test } from 'vitest';
import { effectsVersion, newestEffectsVersion } from '../../../consensus/src/format/effects-version.ts';
import { upgradeHolds } from '../../../consensus/src/state/machine-versions.ts';
import { defineStateMachine } from '../../../consensus/src/state-machine.ts';
import type { Versions } from '../../src/format/guest-versions.ts';
import { NodeMachines } from '../../src/node/node-machines.ts';

test('a shared directory stays at level 3 while a process that has not told its level could take over', () => {
  const parts = [{ guestSocket: '/data/socket' }] as unknown as ConstructorParameters<typeof NodeMachines>;
  const machines = new NodeMachines(...parts);
  const present: Versions = [['#level', 4]];
  expect(machines.guestsLevel).toBe(3);
  const levels = [[], present].map((versions, at) => {
    machines.noteGuests({
      type: 'guest-versions',
      number: at + 1,
      guests: [
        ['one', present],
        ['other', versions],
      ],
    });
    return machines.guestsLevel;
  });
  expect(levels).toEqual([3, 4]);
});

test('the release of a process that has not opened the durable actors decides whether it holds up their upgrade', async () => {
  const definition = defineStateMachine({ version: newestEffectsVersion }, () => expect.unreachable());
  const parts = [{ guestSocket: '/data/socket' }, { loadModule: async () => ({ default: definition }) }];
  const machines = new NodeMachines(...(parts as unknown as ConstructorParameters<typeof NodeMachines>));
  const hold = upgradeHolds.get(await machines.loadUrl('carts.js', undefined, 'carts'));
  const told: Versions[] = [[], [['#actors', effectsVersion]], [['#actors', newestEffectsVersion]]];
  const isHeld = told.map((versions, at) => {
    machines.noteGuests({ type: 'guest-versions', number: at + 1, guests: [['other', versions]] });
    return hold?.(effectsVersion, newestEffectsVersion) !== undefined;
  });
  expect(isHeld).toEqual([true, true, false]);
});
