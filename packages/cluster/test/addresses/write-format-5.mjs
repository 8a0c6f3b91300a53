/** Wrote the folders of `format-5/`: node write-format-5.mjs FOLDER. A later version must not write them again. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { newSecret } from '@quorate/core/internal';
import { nodeFileSystem } from '@quorate/storage';
import { writeUnfounded } from '../../dist/membership/member-directory.js';

const [, , folder] = process.argv;
const nodes = { a: '127.0.0.1:17401', b: '127.0.0.1:17402', c: '127.0.0.1:17403' };
const stateMachine = new URL('../machines/ledger.mjs', import.meta.url);
const options = { nodes, stateMachine, secret: newSecret(), segmentBytes: 4_096 };
const start = (here) => Cluster.start({ ...options, here, storage: { directory: join(folder, here) } });

const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);
// Below, c is set back to the moment after its pledge.
await c.stop();
await a.propose('stored');
await Promise.all([a.stop(), b.stop()]);

const directory = join(folder, 'c');
const { members, algorithm, groups, firstDisks, firstVersion } = JSON.parse(
  readFileSync(join(directory, 'cluster.json'), 'utf8').split('\n')[0],
);
rmSync(join(directory, 'c'), { recursive: true, force: true });
const pledge = {
  members,
  algorithm,
  groups,
  disks: members.map((node) => firstDisks[node]),
  version: firstVersion,
};
await writeUnfounded(nodeFileSystem(), directory, { own: new Map([['c', firstDisks.c]]), pledge });
