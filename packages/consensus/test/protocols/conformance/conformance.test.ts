// @module-tag slow
/** Both protocols pass the suite that every protocol must pass. */
import { describe, test } from 'vitest';
import { conformanceCases } from '../../../src/protocols/conformance/index.ts';
import { multiPaxos } from '../../../src/protocols/multi-paxos/multi-paxos.ts';
import { raft } from '../../../src/protocols/raft/raft.ts';

describe('Raft conforms', () => {
  for (const { name, run } of conformanceCases(raft, { seeds: 8 })) test(name, run);
});

describe('Multi-Paxos conforms', () => {
  for (const { name, run } of conformanceCases(multiPaxos, { seeds: 8 })) test(name, run);
});
