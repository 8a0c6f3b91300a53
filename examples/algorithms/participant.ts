/** A participant whose work is the address of an observer, which gives it its vote and is told the outcome. */
import { threePhaseParticipant } from 'quorate/services';

export default threePhaseParticipant<string>((context) => ({
  vote: (observer) => context.actor<string, boolean>(observer).ask('vote', { timeoutMs: 5_000 }),
  finish: (outcome, observer) => context.actor(observer).tell(`${context.node} ${outcome}`),
}));
