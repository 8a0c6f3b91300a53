/** Runs the conformance suite that Raft and Multi-Paxos pass. `SEEDS` sets the number of runs with random faults. */
import { test } from 'node:test';
import { conformanceCases } from 'quorate/conformance';
import protocol from './protocol.js';

const { SEEDS = '20' } = process.env;
const seeds = Number(SEEDS);
if (!Number.isInteger(seeds) || seeds < 1) throw new Error('SEEDS must be a whole number, at least 1');

for (const { part, name, run } of conformanceCases(protocol, { seeds })) void test(`${part}: ${name}`, run);
