/** The model: what the documentation of core actors promises, as rules about a journal. Each yields its violations. */
import {
  type Failure,
  type Handling,
  type Journal,
  type Life,
  leftCode,
  type Message,
  type Moment,
  never,
  type Result,
  type Span,
  type Stop,
} from './journal.ts';

type Rule = (journal: Journal) => Iterable<string>;

const notHandledCodes = ['ERR_DEAD_LETTER', 'ERR_OVERLOADED', 'ERR_ABORTED'];
const deliveryCodes = [...notHandledCodes, 'ERR_ASK_TIMEOUT', 'ERR_STOPPED', 'ERR_OUTCOME_UNKNOWN'];

const rules: Readonly<Record<string, Rule>> = {
  *'an ask settles with its own outcome'(journal) {
    for (const ask of journal.messages.filter(({ kind }) => kind === 'ask')) {
      const { outcome, sender } = ask;
      if (outcome === undefined) {
        const hasDied =
          sender !== 'app' && journal.deaths.some(({ node, at }) => node === sender.node && at > ask.sentAt);
        if (!hasDied) yield `${show(ask)} never settled`;
      } else if (!isOwnResult(ask, outcome) && !('code' in outcome && isTrue(journal, ask, outcome))) {
        yield `${show(ask)} got ${JSON.stringify(outcome)}`;
      }
    }
  },

  *'a message is handled once, or reported'(journal) {
    for (const message of journal.messages) {
      const fates =
        message.handlings.length + message.deadLetters.filter((reason) => reason !== 'interrupted').length;
      const isInterrupted = message.deadLetters.includes('interrupted');
      if (
        isInterrupted &&
        message.handlings.length === 0 &&
        !message.wasStashed &&
        !metDeath(journal, message)
      )
        yield `${show(message)} was interrupted before it began`;
      if (fates > 1 || message.deadLetters.length > 1) yield `${show(message)} has ${fates} fates`;
      if (fates === 0 && message.kind === 'tell' && !metDeath(journal, message))
        yield `${show(message)} vanished`;
    }
  },

  *'a healthy actor handles what was sent before its stop'(journal) {
    for (const message of journal.messages) {
      const { handlings, wasStashed, deadLetters, outcome, abortedAt } = message;
      const wasShed = deadLetters.includes('overloaded') || codeOf(outcome) === 'ERR_OVERLOADED';
      if (handlings.length > 0 || wasStashed || wasShed || abortedAt !== never) continue;
      if (metDeath(journal, message) || wasSentAfterOutage(journal, message)) continue;
      // A stream whose reader has gone is not begun.
      if (message.items && (codeOf(outcome) === 'ERR_ASK_TIMEOUT' || mayLoseCaller(journal, message)))
        continue;
      const receiver = journal.lives.find((life) => mustReceive(journal, life, message));
      // An ask that is dropped after its deadline has nobody left to tell. A pool drops it if a member returns it.
      const mayDrop = receiver?.hasSmallMailbox || isPool(journal, message.to);
      if (mayDrop && codeOf(outcome) === 'ERR_ASK_TIMEOUT') continue;
      if (receiver !== undefined) yield `${show(message)} did not reach ${showLife(receiver)}`;
    }
  },

  *'the messages of one sender arrive in order'(journal) {
    const arrived = journal.messages.filter(
      ({ arrivedAt, to }) => arrivedAt !== never && !isPool(journal, to),
    );
    for (const [at, message] of arrived.entries()) {
      const earlier = arrived
        .slice(0, at)
        .findLast(({ sender, to }) => sender === message.sender && to === message.to);
      if (earlier !== undefined && earlier.arrivedAt > message.arrivedAt)
        yield `${show(message)} overtook ${show(earlier)}`;
    }
  },

  *'a sequential actor does one thing at a time'(journal) {
    for (const life of journal.lives)
      if (life.isSequential && mostAtOnce(life.turns) > 1) yield `${showLife(life)} overlapped`;
  },

  *'a pool keeps to its concurrency'(journal) {
    const handlings = journal.messages.flatMap((message) =>
      isPool(journal, message.to) ? message.handlings : [],
    );
    for (const life of journal.lives) {
      const most = mostAtOnce(handlings.filter((handling) => handling.life === life));
      if (most > (life.pool?.concurrency ?? 0)) yield `${showLife(life)} had ${most} messages in progress`;
    }
  },

  *'`stopped` is called once, after all other work'(journal) {
    const handlings = journal.messages.flatMap((message) => message.handlings);
    for (const life of journal.lives) {
      const closingAt = life.closings[0]?.from ?? never;
      if (life.closings.length > 1) yield `${showLife(life)} was closed twice`;
      if (
        life.hasBehavior &&
        closedAt(life) === never &&
        !wasKilled(journal, life) &&
        !journal.hasSlowHandlers
      )
        yield `${showLife(life)} was not closed`;
      if (life.turns.some(({ from }) => from > closingAt)) yield `${showLife(life)} ran after \`stopped\``;
      for (const { from, until } of handlings.filter((handling) => handling.life === life)) {
        if (from > life.quitAt) yield `${showLife(life)} took a message after \`context.stop\``;
        if (until > closingAt && !mayBeCutOff(journal, life))
          yield `${showLife(life)} was closed in a handler`;
      }
    }
  },

  *'a child is closed before its parent'(journal) {
    for (const life of journal.lives) {
      const closingAt = life.parent?.closings[0]?.from ?? never;
      // A stop that has reached its deadline does not wait for a factory.
      if (journal.hasSlowHandlers && life.factory.until > closingAt) continue;
      if (life.hasBehavior && closedAt(life) > closingAt) yield `${showLife(life)} outlived its parent`;
    }
  },

  *'a successor starts after its predecessor is closed'(journal) {
    for (const [at, life] of journal.lives.entries()) {
      const before = journal.lives.slice(0, at).findLast(({ address }) => address === life.address);
      if (before?.hasBehavior && closedAt(before) > life.factory.from && !wasKilled(journal, before))
        yield `${showLife(life)} started beside ${showLife(before)}`;
    }
  },

  *'a stop resolves when its actors are closed'(journal) {
    for (const stop of journal.stops) {
      // The context of a life that has ended does nothing.
      if (stop.caller !== 'app' && mayBeCutOff(journal, stop.caller)) continue;
      for (const life of journal.lives) {
        if (!life.hasBehavior || life.factory.from > stop.from || !mustEnd(journal, life, stop)) continue;
        if (closedAt(life) > stop.until && !wasKilled(journal, life) && !journal.hasSlowHandlers)
          yield `the stop of ${stop.target} did not wait for ${showLife(life)}`;
      }
    }
  },

  *'an actor ends if it has a reason, and only then'(journal) {
    for (const life of journal.lives.filter(({ hasBehavior }) => hasBehavior)) {
      const stopAt = Math.min(...stopsOf(journal, life).map(({ from }) => from));
      if (!mayEndUnasked(life) && closedAt(life) < stopAt) yield `${showLife(life)} ended without a reason`;
      const hasReason = lineOf(life).some(({ failedAt, quitAt }) => Math.min(failedAt, quitAt) !== never);
      if (hasReason && isAliveWhenCalm(journal, life)) yield `${showLife(life)} did not end`;
    }
  },

  *'an actor that was stopped is not started again'(journal) {
    for (const life of journal.lives) {
      const stops = journal.stops.filter(
        (stop) => stop.caller === 'app' && stop.from > life.factory.until && mustEnd(journal, life, stop),
      );
      const goneAt = Math.min(
        mayBeCutOff(journal, life) ? never : life.quitAt,
        ...stops.map(({ until }) => until),
      );
      const next = journal.lives.find(
        ({ argument, address, factory }) =>
          argument === life.argument && address === life.address && factory.from > goneAt,
      );
      if (next !== undefined) yield `${showLife(next)} follows ${showLife(life)}`;
    }
  },

  *'a watch gives one signal, when its actor ends'(journal) {
    const alive = journal.lives.filter((life) => isAliveWhenCalm(journal, life));
    for (const { watcher, target, at, end, endedAt } of journal.watches) {
      if (!alive.includes(watcher) || isPool(journal, target)) continue;
      const life = alive.find(({ address }) => address === target);
      const isOpen = endedAt > journal.calmAt;
      if (isOpen && life === undefined) yield `${showLife(watcher)} missed the end of ${target}`;
      if (!isOpen && (end === 'stopped' || end === 'failed') && life !== undefined && life.factory.from < at)
        yield `${showLife(watcher)} was told that ${showLife(life)} has ended`;
    }
  },

  *'items arrive once, in order, and before the end'(journal) {
    for (const message of journal.messages) {
      const { items, outcome } = message;
      if (items === undefined) continue;
      const isWhole = outcome !== undefined && isOwnResult(message, outcome);
      if (items.read.some((item, at) => item !== at) || (isWhole && items.read.length !== items.yielded))
        yield `${show(message)} has read [${items.read}] of ${items.yielded} items`;
    }
  },

  *'no generator stays open'(journal) {
    for (const message of journal.messages)
      for (const { life, until } of message.items ? message.handlings : []) {
        // A generator that is waiting for something else ends with its thread.
        const mayEndWithThread =
          life.node !== 'app' &&
          mayBeCutOff(journal, life) &&
          (journal.calmAt === never || journal.stops.some(({ target }) => target === life.node));
        if (until > journal.calmAt || until === never)
          if (
            !mayEndWithThread &&
            !journal.deaths.some(({ node, at }) => node === life.node && at > message.sentAt)
          )
            yield `${show(message)} was not closed`;
      }
  },

  *'a signal fires if nobody waits for the handler, and only then'(journal) {
    for (const message of journal.messages)
      for (const { life, from, until, signalledAt } of message.handlings) {
        if (signalledAt === undefined) continue;
        const { sender, kind, outcome, sentAt, settledAt } = message;
        const hasLeft = ['ERR_ASK_TIMEOUT', 'ERR_OUTCOME_UNKNOWN', leftCode].includes(codeOf(outcome) ?? '');
        const death = journal.deaths.find(
          ({ node, at }) => sender !== 'app' && node === sender.node && at > sentAt,
        );
        const leftAt = hasLeft
          ? settledAt
          : kind === 'ask' && outcome === undefined
            ? (death?.at ?? never)
            : never;
        if (signalledAt === never) {
          // If the caller has left while its ask was in a pool's queue, the notice arrives right after the message.
          if (until !== never && journal.msAt(Math.max(leftAt, from)) + 1 < journal.msAt(until))
            yield `${show(message)} got no signal`;
        } else if (leftAt === never && !mayBeCutOff(journal, life) && !mayLoseCaller(journal, message)) {
          yield `${show(message)} got a signal without a reason`;
        }
      }
  },

  'nothing else happens': (journal) => journal.surprises,
};

export function violationsOf(journal: Journal): string[] {
  return Object.entries(rules).flatMap(([name, rule]) =>
    [...rule(journal)].map((what) => `${name}: ${what}`),
  );
}

/** Whether the caller got what the handler of this very message returned or threw. */
function isOwnResult({ handlings }: Message, outcome: Result): boolean {
  const result = handlings[0]?.result;
  if (result === undefined) return false;
  if ('value' in result) return 'value' in outcome && outcome.value === result.value;
  const code =
    result.code === undefined || deliveryCodes.includes(result.code) ? 'ERR_ACTOR_FAILED' : result.code;
  return 'code' in outcome && outcome.code === code && outcome.message.includes(result.message);
}

/** Whether an error of the runtime describes what happened to this ask. */
function isTrue(journal: Journal, ask: Message, { code }: Failure): boolean {
  const handling: Handling | undefined = ask.handlings[0];
  switch (code) {
    case 'ERR_DEAD_LETTER':
    case 'ERR_OVERLOADED':
      return handling === undefined;
    case 'ERR_ABORTED':
      return handling === undefined && ask.abortedAt !== never;
    case leftCode:
    case 'ERR_OUTCOME_UNKNOWN':
      return ask.abortedAt !== never;
    case 'ERR_ASK_TIMEOUT':
      return !ask.isPatient;
    case 'ERR_ACTOR_FAILED':
      return (handling ? [handling.life] : journal.lives.filter((life) => serves(life, ask))).some(
        mayHaveFailed,
      );
    case 'ERR_STOPPED':
      return (
        handling === undefined ||
        mayBeCutOff(journal, handling.life) ||
        metDeath(journal, ask) ||
        mayLoseCaller(journal, ask)
      );
    default:
      return false;
  }
}

/** Whether `life` was there for the message, and ended only by a stop that began when the message had arrived. */
function mustReceive(journal: Journal, life: Life, message: Message): boolean {
  const { sentAt, sender } = message;
  if (!serves(life, message) || (life.pool?.start.until ?? life.factory.from) > sentAt) return false;
  if (mayBeCutOff(journal, life) || mayEndUnasked(life)) return false;
  // The queue of a pool is not the mailbox of its member, so the removal of a node does not wait for it.
  if (life.pool && stopsOf(journal, life).some(({ target }) => target === life.node)) return false;
  return stopsOf(journal, life).every(({ caller, from }) =>
    caller === sender ? sentAt < from : journal.msAt(sentAt) + 1 < journal.msAt(from),
  );
}

function mayLoseCaller(journal: Journal, { sender }: Message): boolean {
  return sender !== 'app' && mayBeCutOff(journal, sender);
}

/** Whether the life may end while a handler is in progress. */
function mayBeCutOff(journal: Journal, life: Life): boolean {
  return journal.hasSlowHandlers || wasKilled(journal, life) || lineOf(life).some(mayHaveFailed);
}

/** Whether the life or an ancestor has failed, has stopped itself, or belongs to a pool that did not start. */
function mayEndUnasked(life: Life): boolean {
  return lineOf(life).some(
    (one) => mayHaveFailed(one) || one.quitAt !== never || one.pool?.start.until === never,
  );
}

/** The model does not count restarts, so any failure of a child that escalates may be one of its parent. */
function mayHaveFailed(life: Life): boolean {
  return life.failedAt !== never || life.children.some((child) => child.escalates && mayHaveFailed(child));
}

/** Whether `stop` covers the life. A pool does not wait for a member that has begun to end for another reason. */
function mustEnd(journal: Journal, life: Life, stop: Stop): boolean {
  if (stop.target !== life.pool?.address) return isTarget(life, stop);
  const others = stopsOf(journal, life).filter(({ target }) => target !== stop.target);
  return !mayEndUnasked(life) && others.every(({ from }) => from > stop.until);
}

function wasKilled(journal: Journal, life: Life): boolean {
  return journal.deaths.some(
    ({ node, at }) => node === life.node && at > life.factory.from && at < closedAt(life),
  );
}

/** Whether a thread that may have held the message, its reply or its dead letter died afterwards. */
function metDeath(journal: Journal, { sender, to, sentAt }: Message): boolean {
  const mayHold = (node: string): boolean =>
    to.startsWith(`${node}/`) || isPool(journal, to) || (sender !== 'app' && sender.node === node);
  return journal.deaths.some(({ node, at }) => at > sentAt && mayHold(node));
}

/** Whether the links of a new thread may not have been connected yet. */
function wasSentAfterOutage(journal: Journal, { sentAt }: Message): boolean {
  const removals = journal.stops.filter(({ target }) => !target.includes('/')).map(({ until }) => until);
  return [...removals, ...journal.deaths.map(({ at }) => at)].some(
    (at) => at < sentAt && journal.msAt(sentAt) < journal.msAt(at) + 100,
  );
}

function isAliveWhenCalm(journal: Journal, life: Life): boolean {
  const { calmAt, deaths } = journal;
  const wasDead = deaths.some(({ node, at }) => node === life.node && at > life.factory.from && at < calmAt);
  return calmAt !== never && life.hasBehavior && closedAt(life) > calmAt && !wasDead;
}

/** The stops that may have ended the life, directly or with an ancestor. */
function stopsOf(journal: Journal, life: Life): Stop[] {
  return journal.stops.filter((stop) =>
    lineOf(life).some((one) => stop.until > one.factory.from && isTarget(one, stop)),
  );
}

function isTarget(life: Life, { target, caller }: Stop): boolean {
  if (caller !== 'app' && caller !== life.parent) return false;
  return ['system', life.node, life.address, life.pool?.address].includes(target);
}

function serves(life: Life, { to }: Message): boolean {
  return to === (life.pool?.address ?? life.address);
}

function isPool(journal: Journal, address: string): boolean {
  return journal.plans.some(({ pool }) => pool?.address === address);
}

/** The life and its ancestors. */
function lineOf(life: Life): Life[] {
  return life.parent === undefined ? [life] : [life, ...lineOf(life.parent)];
}

function closedAt(life: Life): Moment {
  return life.closings[0]?.until ?? never;
}

function mostAtOnce(spans: readonly Span[]): number {
  const countAt = (at: Moment): number => spans.filter(({ from, until }) => from <= at && at < until).length;
  return Math.max(0, ...spans.map(({ from }) => countAt(from)));
}

function codeOf(result: Result | undefined): string | undefined {
  return result !== undefined && 'code' in result ? result.code : undefined;
}

function show({ kind, id, sender, to, sentAt, handlings, deadLetters }: Message): string {
  const fates = [
    ...handlings.map(
      ({ life, from, result }) => `handled at ${from} by ${life.address}: ${JSON.stringify(result)}`,
    ),
    ...deadLetters.map((reason) => `dead letter: ${reason}`),
  ];
  const from = sender === 'app' ? sender : sender.address;
  return `${kind} ${id} from ${from} to ${to} (${[`sent at ${sentAt}`, ...fates].join('; ')})`;
}

function showLife({ address, factory }: Life): string {
  return `${address} (started at ${factory.from})`;
}
