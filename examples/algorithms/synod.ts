/** Single-decree Paxos by hand: a chosen value stays chosen. `node examples/dist/algorithms/synod.js`. */

import type { NodeId } from 'quorate/core';
import { type ParticipantInput, startParticipant, stepParticipant } from 'quorate/synod';

const participants = ['a', 'b', 'c'] as [NodeId, NodeId, NodeId];
const [a, b, c] = participants;
const blank = { proposer: undefined, acceptor: undefined };
const states = new Map(
  participants.map((self) => [self, startParticipant<string>({ self, participants }, blank)]),
);

/** Runs one ballot to its end. Messages to anyone who is not `reachable` are lost. */
function propose(proposer: NodeId, value: string, reachable: readonly NodeId[]): void {
  console.log(`${proposer} proposes ${value} to ${reachable.join(' and ')}`);
  const inputs: [NodeId, ParticipantInput<string>][] = [[proposer, { type: 'propose', value }]];
  for (const [self, input] of inputs) {
    const before = states.get(self);
    if (before === undefined || !reachable.includes(self)) continue;
    const { state, effects } = stepParticipant(before, input);
    states.set(self, state);
    for (const effect of effects) {
      if (effect.type === 'learned') {
        console.log(`${self} learns ${effect.value}`);
        continue;
      }
      // A participant that can restart has to write `effect.record` to its disk before it sends.
      for (const { to, message } of effect.type === 'persist' ? effect.thenSend : [effect])
        inputs.push([to, { type: 'receive', from: self, message }]);
    }
  }
}

propose(a, 'tea', [a, b]);
// c has heard nothing of it, but every majority has a member that has.
propose(c, 'coffee', [b, c]);
