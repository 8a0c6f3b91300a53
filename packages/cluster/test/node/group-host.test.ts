/** The replicas of a node: which of them get ticks, what all of them are told, and what nodes tell each other. */
import type { ActorRef, NodeId, SignsOfLife } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { encodeReplicaMessage } from '../../../consensus/src/format/message-codec.ts';
import { groupsMax } from '../../../consensus/src/format/tuning.ts';
import type { LogIndex, Reign } from '../../../consensus/src/protocols/protocol.ts';
import { decodeAlive, encodeAlive } from '../../src/node/failure-detector.ts';
import { GroupHost, type HostedReplica } from '../../src/node/group-host.ts';

const [a, b, c] = ['a', 'b', 'c'] as [NodeId, NodeId, NodeId];

/** A replica that notes what it is told. */
class Noting implements HostedReplica {
  readonly told: string[] = [];
  isIdle = false;
  isSettled = false;
  isLeaderless = false;
  hasFailed = false;
  readonly runs = [{ epoch: { members: [a, b, c] } }];
  rests = false;
  readonly run = {
    isMember: (node: NodeId) => [a, b, c].includes(node),
    status: () => ({ rests: this.rests }),
    input: ({ type }: { readonly type: string }) => void this.told.push(type),
  };
  receive(wire: unknown): void {
    if (wire === 'bug') throw new Error('a bug');
    this.told.push(`received ${wire}`);
    this.isIdle = this.isSettled;
  }
  tick(mayElect: boolean): void {
    this.told.push(mayElect ? 'tick' : 'tick beside');
  }
  publish(): void {
    this.told.push('publish');
  }
  peerDown(peer: NodeId): void {
    this.told.push(`${peer} down`);
  }
  peerSilent(peer: NodeId): void {
    this.told.push(`${peer} silent`);
  }
  guestLeft(guest: NodeId): void {
    this.told.push(`${guest} left`);
  }
  fail(error: unknown): void {
    this.told.push(`failed: ${(error as Error).message}`);
  }
  async stop(): Promise<void> {
    this.told.push('stop');
  }
  /** What it was told since the last call. */
  take(): string[] {
    return this.told.splice(0);
  }
}

const from = (node: string): ActorRef => ({ address: `${node}/node` }) as ActorRef;

/** Timers that fire in order when a test lets time pass, and how many have. */
class Timers {
  nowMs = 0;
  fired = 0;
  #waiting: { readonly atMs: number; readonly run: () => void }[] = [];

  after(delayMs: number, run: () => void) {
    const timer = { atMs: this.nowMs + delayMs, run };
    this.#waiting.push(timer);
    return {
      cancel: () => {
        this.#waiting = this.#waiting.filter((other) => other !== timer);
      },
    };
  }

  pass(ms: number): void {
    const untilMs = this.nowMs + ms;
    for (;;) {
      const next = this.#waiting.sort((one, other) => one.atMs - other.atMs)[0];
      if (next === undefined || next.atMs > untilMs) break;
      this.#waiting.shift();
      this.nowMs = next.atMs;
      this.fired += 1;
      next.run();
    }
    this.nowMs = untilMs;
  }
}

/** @param peersAgeMs where given, links have signs of life, and that is how old those of a peer are */
function hostOf(groups: number, peersAgeMs?: (peer: NodeId, nowMs: number) => number) {
  const timers = new Timers();
  const signs: NodeId[] = [];
  /** No link leads there any more. */
  const gone = new Set<string>();
  const signsOfLife = (peer: NodeId): SignsOfLife | undefined =>
    peersAgeMs && !gone.has(peer)
      ? { give: () => void signs.push(peer), ageMs: () => peersAgeMs(peer, timers.nowMs) }
      : undefined;
  const replicas = Array.from({ length: groups }, () => new Noting());
  const sent: { readonly to: NodeId; readonly wire: unknown }[] = [];
  const watched: string[] = [];
  const host = new GroupHost({
    node: a,
    clock: {
      nowMs: () => timers.nowMs,
      wallMs: () => 0,
      after: () => ({ cancel() {} }),
      defer: (run) => run(),
    },
    timers,
    tuning: { heartbeatMs: 50, electionTimeoutMs: [150, 300], peerDownHints: true },
    life: 7,
    replicas,
    nodeActor: (to) =>
      ({
        address: `${to}/node`,
        tell: (wire: unknown) => void sent.push({ to, wire }),
      }) as unknown as ActorRef,
    signsOfLife,
    watch: (ref) => void watched.push(ref.address),
  });
  const pass = (ms: number): void => timers.pass(ms);
  host.start();
  const told = (): string[][] => replicas.map((replica) => replica.take());
  return { host, replicas, sent, signs, gone, watched, timers, pass, told };
}

const alive = (life: number, ...failedGroups: number[]) => encodeAlive({ life, failedGroups });

describe('time', () => {
  test('is given to a replica at rest seldom, and to the others at every tick', () => {
    const { replicas, pass, told } = hostOf(2, () => 0);
    (replicas[1] as Noting).isIdle = true;
    pass(290);
    const [active, resting] = told();
    expect(active?.filter((line) => line === 'tick')).toHaveLength(29);
    // Its last tick, and its last news.
    expect(resting).toEqual(['tick', 'publish']);
    pass(330);
    expect(told()[1]).toEqual(['tick', 'publish', 'tick', 'publish']);
  });

  test('passes without a tick while all rest, and the node looks after the others ten times a second', () => {
    const { replicas, timers, pass, told } = hostOf(64, () => 20);
    for (const replica of replicas) replica.isIdle = true;
    pass(100);
    told();
    timers.fired = 0;
    pass(2_800);
    expect(told().flat()).toEqual([]);
    expect(timers.fired).toBe(28);
    pass(200);
    for (const lines of told()) expect(lines).toEqual(['tick', 'publish']);
  });

  test('is given ever more rarely while all rest, and at last once a minute', () => {
    const { replicas, pass, told } = hostOf(1, () => 20);
    for (const replica of replicas) replica.isIdle = true;
    pass(120_000);
    told();
    pass(120_000);
    expect(told()).toEqual([['tick', 'publish', 'tick', 'publish']]);
  });

  test('is given again from the first message on', () => {
    const { host, replicas, pass, told } = hostOf(1);
    const [replica] = replicas as [Noting];
    replica.isIdle = true;
    pass(20);
    told();
    host.behaviorOf(replica).receive('news', from('client'));
    pass(20);
    expect(told()).toEqual([['received news', 'tick', 'tick']]);
  });
});

describe('a replica that has settled', () => {
  const protocol = encodeReplicaMessage({ type: 'protocol', group: 0, epoch: 1, wire: 0 });
  const position = { group: 0, epoch: 1, reign: 1 as Reign, index: 1 as LogIndex };
  const hash = encodeReplicaMessage({ type: 'state-hash', ...position, hash: '0', origin: undefined });

  /** The first replica is active, and settles with the message. */
  function settledBy(wire: unknown, groups = 1) {
    const scene = hostOf(groups, () => 0);
    const [replica] = scene.replicas as [Noting];
    scene.pass(15);
    replica.isSettled = true;
    scene.told();
    scene.timers.fired = 0;
    scene.host.behaviorOf(replica).receive(wire, from('b'));
    return { ...scene, atOnce: replica.take().slice(1) };
  }

  test.each([
    ['of its protocol', protocol],
    ['with a hash', hash],
  ])('gets its tick with a message %s, and no timer follows', (_, wire) => {
    const { atOnce, pass, timers } = settledBy(wire);
    pass(50);
    expect([atOnce, timers.fired]).toEqual([['tick', 'publish'], 0]);
  });

  test('gets one later tick after any other message, which may have begun some work', () => {
    const { atOnce, pass, timers, told } = settledBy('news');
    pass(50);
    expect([atOnce, told(), timers.fired]).toEqual([[], [['tick', 'publish']], 1]);
  });

  test('does not end the ticks of the others', () => {
    const { pass, told } = settledBy(protocol, 2);
    pass(20);
    expect(told()).toEqual([[], ['tick', 'tick']]);
  });
});

describe('time for many', () => {
  test('goes round: with thousands awake nobody waits longer than eight ticks', () => {
    const { pass, told } = hostOf(2_000, () => 0);
    pass(10);
    expect(told().filter((lines) => lines.includes('tick'))).toHaveLength(250);
    pass(70);
    told();
    pass(80);
    for (const lines of told()) expect(lines.filter((line) => line !== 'publish')).toEqual(['tick']);
  });

  test.each([
    [8, 10],
    [64, 2],
  ])('%i active replicas report their progress %i times in a second', (groups, reports) => {
    const { pass, told } = hostOf(groups, () => 0);
    pass(1_000);
    for (const lines of told()) expect(lines.filter((line) => line === 'publish')).toHaveLength(reports);
  });

  test('without leaders is for a few, then for those behind them, and comes round again', () => {
    const { replicas, pass, told } = hostOf(100);
    for (const replica of replicas) replica.isLeaderless = true;
    told();
    const ticked = (): number[] => {
      const numbers = told().map((lines, number) => (lines.includes('tick') ? number : -1));
      return numbers.filter((number) => number >= 0);
    };
    pass(100);
    const first = ticked();
    expect(first).toHaveLength(32);
    // Two are led now, and two others come in.
    for (const number of first.slice(0, 2)) (replicas[number] as Noting).isLeaderless = false;
    pass(10);
    expect(ticked().filter((number) => !first.includes(number))).toHaveLength(2);
    const seen = new Set<number>();
    for (let round = 0; round < 4; round++) {
      pass(600);
      for (const number of ticked()) seen.add(number);
    }
    expect(seen.size).toBe(100);
  });

  test('goes on for everything else while they wait for their turn', () => {
    const { replicas, pass, told } = hostOf(100);
    for (const replica of replicas) replica.isLeaderless = true;
    pass(10);
    told();
    pass(300);
    const waiting = told().filter((lines) => !lines.includes('tick'));
    expect(waiting).toHaveLength(68);
    for (const lines of waiting) expect(lines).toContain('tick beside');
  });
});

describe('what nodes say to each other', () => {
  test('is one word every two heartbeats to each, however many groups there are', () => {
    const { sent, replicas, pass } = hostOf(100);
    sent.length = 0;
    (replicas[3] as Noting).hasFailed = true;
    pass(1_000);
    expect(sent.filter(({ to }) => to === b)).toHaveLength(10);
    expect(sent.filter(({ to }) => to === c)).toHaveLength(10);
    expect(decodeAlive(sent.at(-1)?.wire)).toEqual({ life: 7, failedGroups: [3], unheard: [b, c] });
  });

  test('is nothing while all groups rest, where links have signs of life', () => {
    const { sent, signs, replicas, pass, told } = hostOf(2, () => 20);
    for (const replica of replicas) replica.isIdle = true;
    pass(100);
    sent.length = 0;
    signs.length = 0;
    pass(1_000);
    expect(sent).toEqual([]);
    expect(signs.filter((to) => to === b)).toHaveLength(10);
    expect(told().flat()).not.toContain('b silent');
  });

  test('is a message again when a replica has stopped for good, though all rest', () => {
    const { host, sent, replicas, pass } = hostOf(2, () => 20);
    for (const replica of replicas) replica.isIdle = true;
    pass(200);
    sent.length = 0;
    (replicas[1] as Noting).hasFailed = true;
    host.peerWatch.replicaFailed();
    pass(200);
    expect(sent.map(({ to, wire }) => [to, decodeAlive(wire).failedGroups])).toEqual([
      [b, [1]],
      [c, [1]],
    ]);
  });

  test('survives its encoding, and nothing else is taken for it', () => {
    const word = { life: 2 ** 32, failedGroups: [0, groupsMax - 1], unheard: [b] };
    expect(decodeAlive(encodeAlive(word))).toEqual(word);
    for (const wire of [
      undefined,
      [],
      [32],
      [31, 1, [], []],
      [32, -1, [], []],
      [32, 1, [-1], []],
      [32, 1, [], 0],
    ])
      expect(() => decodeAlive(wire)).toThrow(expect.objectContaining({ code: 'ERR_FRAME_INVALID' }));
  });
});

describe('a node is silent to every replica', () => {
  test('and when it is heard again, whoever rests says a word, once', () => {
    const { host, replicas, pass, told } = hostOf(2);
    (replicas[1] as Noting).rests = true;
    pass(210);
    told();
    const alive = encodeAlive({ life: 1, failedGroups: [] });
    host.peerWatch.receive(alive, from('b'));
    host.peerWatch.receive(alive, from('b'));
    expect(told()).toEqual([[], ['announce']]);
  });

  const silences = (told: string[][]) => told.map((lines) => lines.filter((line) => line.includes('silent')));

  test('when nothing came of it for an election timeout and a heartbeat, not even a message of some group', () => {
    const { host, replicas, pass, told } = hostOf(2);
    pass(100);
    host.behaviorOf(replicas[0] as Noting).receive('heartbeat', { address: 'b/replica-0' } as ActorRef);
    pass(99);
    expect(silences(told())).toEqual([[], []]);
    pass(1);
    expect(silences(told())).toEqual([['c silent'], ['c silent']]);
    pass(100);
    expect(silences(told())).toEqual([['b silent'], ['b silent']]);
  });

  test('when its last sign of life is that old, whenever this node looked', () => {
    const { pass, told } = hostOf(2, (peer, nowMs) => nowMs - Math.min(nowMs, peer === b ? 130 : 0));
    pass(329);
    expect(silences(told())).toEqual([['c silent'], ['c silent']]);
    pass(1);
    expect(silences(told())).toEqual([['b silent'], ['b silent']]);
  });

  test('though its last sign of life seems a little younger at each look', () => {
    let looks = 0;
    const { pass, told } = hostOf(1, (_, nowMs) => nowMs - Math.min(nowMs, 130 + ++looks / 1_000));
    pass(329);
    expect(silences(told())).toEqual([[]]);
    pass(2);
    expect(silences(told())).toEqual([['b silent', 'c silent']]);
  });

  test('and is sent nothing while all rest and no link leads there', () => {
    const { gone, sent, replicas, pass } = hostOf(1, () => 20);
    pass(50);
    for (const replica of replicas) replica.isIdle = true;
    pass(400);
    gone.add('b');
    sent.splice(0);
    pass(1_000);
    expect(sent).toEqual([]);
  });

  test('and whoever is not at rest any more by that is given its tick at once', () => {
    const { replicas, pass, told } = hostOf(2, () => 1_000);
    for (const replica of replicas) replica.isIdle = true;
    pass(199);
    told();
    (replicas[0] as Noting).isIdle = false;
    pass(1);
    expect(told()).toEqual([
      ['b silent', 'c silent', 'tick', 'publish'],
      ['b silent', 'c silent'],
    ]);
  });

  test('after its last sign of life, though the link to it ended before this node looked', () => {
    const { gone, pass, told } = hostOf(2, (_, nowMs) => nowMs - Math.min(nowMs, 190));
    pass(195);
    gone.add('b');
    pass(194);
    expect(silences(told())).toEqual([[], []]);
    pass(1);
    expect(silences(told())[0]).toEqual(['b silent', 'c silent']);
  });

  test('before a replica at rest hears what another asks of it for that reason', () => {
    const { host, replicas, pass, told } = hostOf(1, () => 1_000);
    const [replica] = replicas as [Noting];
    replica.isIdle = true;
    pass(195);
    told();
    host.behaviorOf(replica).receive('vote for me', { address: 'b/replica-0' } as ActorRef);
    expect(told()).toEqual([['c silent', 'received vote for me']]);
  });

  test('when it speaks in another life: what it led it leads no more', () => {
    const { host, told } = hostOf(2);
    host.peerWatch.receive(alive(1), from('b'));
    host.peerWatch.receive(alive(1), from('b'));
    expect(told()).toEqual([[], []]);
    host.peerWatch.receive(alive(2), from('b'));
    expect(told()).toEqual([['b silent'], ['b silent']]);
  });

  test('in the groups alone in which it says that its replica has stopped', () => {
    const { host, told } = hostOf(3);
    host.peerWatch.receive(alive(1, 1), from('b'));
    expect(told()).toEqual([[], ['b silent'], []]);
  });

  test('and one that nobody here knows as a member hears that this node is there: it may be in a later epoch', () => {
    const { host, sent } = hostOf(2);
    sent.splice(0);
    host.peerWatch.receive(alive(1), from('d'));
    expect(sent.map(({ to, wire }) => [to, decodeAlive(wire).life])).toEqual([['d', 7]]);
    host.peerWatch.receive(alive(1), from('b'));
    expect(sent).toHaveLength(1);
  });

  test('and two that are no members for each other do not answer answers as fast as they can', () => {
    const { host, sent, pass } = hostOf(1, () => 0);
    const answers = (): number => sent.splice(0).filter(({ to }) => to === 'd').length;
    for (let word = 0; word < 10; word++) host.peerWatch.receive(alive(1), from('d'));
    expect(answers()).toBe(1);
    pass(50);
    host.peerWatch.receive(alive(1), from('d'));
    expect(answers()).toBe(1);
  });

  test('and a stranger can say what it likes', () => {
    const { host, told, watched } = hostOf(2);
    host.peerWatch.receive(alive(1, 0, 1), from('x'));
    host.peerWatch.receive(alive(2, 0, 1), from('x'));
    expect(told()).toEqual([[], []]);
    expect(watched).not.toContain('x/node');
  });
});

test('the end of a thread is told to all, and whoever is heard again is monitored again', () => {
  const { host, told, watched } = hostOf(2);
  host.peerWatch.receive(alive(1), from('b'));
  host.peerWatch.receive(alive(1), from('b'));
  expect(watched).toEqual(['b/node']);
  host.peerWatch.watchEnded(b);
  host.peerWatch.threadEnded(b, { ended: 3, present: undefined });
  expect(told()).toEqual([['b down'], ['b down']]);
  host.peerWatch.receive(alive(2), from('b'));
  expect(watched).toEqual(['b/node', 'b/node']);
});

test.each([
  { present: undefined, told: 'b down' },
  { present: 3, told: 'b down' },
  { present: 4, told: 'b silent' },
])('the end of life 3, while life $present can be reached, is told as: $told', ({ present, told: line }) => {
  const { host, told } = hostOf(1);
  host.peerWatch.threadEnded(b, { ended: 3, present });
  expect(told()).toEqual([[line]]);
});

test('a replica that throws is stopped with its reason, and the others go on', () => {
  const { host, replicas, pass, told } = hostOf(2);
  host.behaviorOf(replicas[0] as Noting).receive('bug', from('client'));
  expect(told()).toEqual([['failed: a bug'], []]);
  pass(10);
  expect(told()[1]).toContain('tick');
});

test('a tick that comes late reaches all busy replicas, and a punctual one a third', () => {
  const { timers, replicas, pass } = hostOf(60);
  const ticked = () => replicas.filter((replica) => replica.take().includes('tick')).length;
  pass(50);
  ticked();
  const after = timers.after.bind(timers);
  timers.after = (delayMs, run) => after(delayMs + 30, run);
  pass(10);
  expect(ticked()).toBe(20);
  pass(40);
  expect(ticked()).toBe(60);
});
