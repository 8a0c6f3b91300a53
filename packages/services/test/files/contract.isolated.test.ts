// @module-tag slow
/** The contract of the files in simulation, and under its planted bugs. `SEEDS=1-20` in the environment runs these seeds. */
import { algorithms } from '@quorate/consensus/algorithm';
import { describe, expect, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../../core/test/ci-sample.ts';
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import * as tests from './contract.ts';
import type { FilesTest } from './files-cluster.ts';
import { runInSimulation, seedsOr } from './in-simulation.ts';

const { contract } = tests;
const at = (path: string): string => `services/src/files/${path}`;
const answers = (path: string, answer: unknown): Removal => method(at(path), () => () => answer);

const plantedBugs: readonly (readonly [bug: string, test: FilesTest, removal: Removal, red: RegExp])[] = [
  [
    'the checksum is checked at the write only',
    tests.rottenCopy,
    answers('block-client.ts#BlockClient#isIntact', true),
    /other bytes were read/,
  ],
  [
    'nothing repairs in the background',
    tests.nodeLost,
    answers('repair/repairer.ts#Repairer#keepRepaired', new Promise(() => undefined)),
    /copies are still missing/,
  ],
  [
    'the excess goes before the others are verified',
    tests.nodeReturns,
    answers('repair/repair-round.ts#RepairRound#verify', true),
    /three intact copies/,
  ],
  [
    'a block that is present is not marked',
    tests.sweepRacesUpload,
    method(
      at('node/block-keeper.ts#BlockKeeper#put'),
      (put) =>
        async (self, name, ...rest) =>
          (await self.get(name)) === null ? put.call(self, name, ...rest) : null,
    ),
    /no node returned an intact copy/,
  ],
  [
    'a restarted node sweeps at once',
    tests.sweepAfterRestart,
    answers('node/removal-guard.ts#RemovalGuard#mayHaveForgotten', false),
    /no node returned an intact copy/,
  ],
  [
    'the manifest is put before the last block',
    tests.writerKilled,
    method(
      at('upload.ts#Upload#write'),
      (write) => (self, bytes) => write.call(self, bytes).then(() => self.replace('/file')),
    ),
    /other bytes were read/,
  ],
  [
    'there is no back-pressure',
    tests.boundedMemory,
    method(
      at('upload.ts#Upload#drainTo'),
      (drainTo) => (self, count) => (count === 0 ? drainTo.call(self, 0) : undefined),
    ),
    /blocks ahead of the disks/,
  ],
  [
    'the sweep does not know of readers',
    tests.readerKeepsVersion,
    answers('download.ts#Download#pin', true),
    /no node returned an intact copy/,
  ],
];

describe.each(oneInCi(algorithms))('%s', (algorithm) => {
  for (const [place, { name, run }] of contract.entries()) {
    test.each(seedsOr(place + 1))(`${name}, seed %i`, (seed) =>
      runInSimulation({ algorithm, seed, faults: [], calm: ['weather', 'limits'] }, run),
    );
  }
});

test('every test has a planted bug', () => {
  expect(plantedBugs.map(([, tested]) => tested)).toEqual(contract);
});

test.each(thirdInCi(plantedBugs))('red when %s', async (_, { run }, removal, red) => {
  await takeOut([removal]);
  await expect(runInSimulation({}, run).finally(putAllBack)).rejects.toThrow(red);
});
