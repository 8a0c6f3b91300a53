/** The app of one run: it spawns, sends, stops and kills at random, and returns the journal. */
import { type ActorSystem, CodedError, seededRandom, silentLog } from '@quorate/core';
import { type ActorSimulation, simulateActors } from '../../../src/index.ts';
import { type Journal, never } from './journal.ts';
import { type Moves, patienceMs, Script } from './script.ts';
import { scriptedActor } from './scripted-actor.ts';

const workers = ['a', 'b'];
const movesPerRun = 80;

/** @param isFull see {@link Script.isFull} */
export async function play(seed: number, isFull: boolean): Promise<Journal> {
  const script = new Script(seededRandom(seed), isFull);
  const { journal, random } = script;
  journal.hasSlowHandlers = random.chance(0.15);
  const options = {
    seed,
    nodes: workers,
    log: { ...silentLog, warn: (line: string) => noteInterruption(journal, line) },
    stopTimeoutMs: journal.hasSlowHandlers ? 2_000 : 60_000,
    ...(random.chance(0.5) && { restart: { max: 3, withinMs: 1_000 } }),
    modules: {
      'test:sequential': scriptedActor(script, 'sequential'),
      'test:interleaved': scriptedActor(script, 'interleaved'),
    },
  };
  await simulateActors(options, async (system, simulation) => {
    const { sleep } = simulation;
    listen(system, journal);
    const moves = movesOf(script, system, simulation);
    for (let count = 0; count < movesPerRun; count++) {
      void script.pickMove(moves)();
      if (random.chance(0.5)) await sleep(random.below(10));
    }
    if (random.chance(0.5)) {
      await sleep(2 * patienceMs);
      journal.calmAt = journal.now();
      if (isFull) await lookForOpenAsks(system, journal);
    }
    await script.stop('app', 'system', () => system.stop());
    await sleep(2 * patienceMs);
  });
  return journal;
}

/** A system that is stopping emits no `node-down`. */
function noteInterruption(journal: Journal, line: string): void {
  const node = /interrupts node (\w+)/.exec(line)?.[1];
  if (node === undefined) return;
  journal.interruptions++;
  const note = (): unknown => journal.deaths.push({ node, at: journal.now() });
  note();
  journal.clock.after(1, note);
}

/** Each slot of a pool that is taken is an ask of the app's node. */
async function lookForOpenAsks(system: ActorSystem, journal: Journal): Promise<void> {
  for (const node of ['app', ...workers].filter((node) => system.isUp(node))) {
    const { asksPending } = await system.inspect(node);
    if (asksPending > 0) journal.surprises.push(`${asksPending} asks or slots of ${node} are still open`);
  }
}

function listen(system: ActorSystem, journal: Journal): void {
  journal.clock = system.local.clock;
  system.on('dead-letter', ({ message, reason }) => {
    const lost = journal.messages[Number(/\d+/.exec(message))];
    if (lost === undefined) journal.surprises.push(`a dead letter holds ${message}`);
    else lost.deadLetters.push(reason);
  });
  system.on('node-down', ({ node, reason }) => {
    if (reason !== 'stopped') journal.deaths.push({ node, at: journal.now() });
  });
}

function movesOf(script: Script, system: ActorSystem, { sleep, crash }: ActorSimulation): Moves {
  const { journal, random } = script;
  const someone = () => system.local.ref(script.pickAddress());
  /** A call may race with the end of its node or its actor, ask for a name that is taken, or get what a child escalates. */
  const attempt = (call: () => Promise<unknown>) => () =>
    call().catch((error: unknown) => {
      if (!(error instanceof CodedError)) journal.surprises.push(`a call of the app threw ${error}`);
    });

  async function spawn(): Promise<void> {
    const address = `${script.pick([...workers, 'app'])}/${script.pick(['p', 'q', 'r'])}`;
    const { turns, options } = script.plan({});
    await system.spawn(address, `test:${turns}`, options);
    script.addresses.push(address);
  }

  async function startPool(): Promise<void> {
    const name = `pool${journal.plans.length}`;
    const pool = { address: `app/${name}`, concurrency: 1 + random.below(3), start: journal.begin() };
    const { turns, options } = script.plan({ pool });
    const interruption = script.extra(0.3) && { interruptAfterMs: random.below(8) };
    await system.pool(name, `test:${turns}`, { ...options, ...interruption, concurrency: pool.concurrency });
    pool.start.until = journal.now();
    script.addresses.push(pool.address, pool.address);
  }

  function burst(): void {
    const ref = someone();
    for (let count = random.below(6); count >= 0; count--) {
      if (random.chance(0.5)) script.tell('app', ref);
      else void script.ask('app', ref, patienceMs);
    }
  }

  function stopActor(): Promise<void> {
    const ref = someone();
    return script.stop('app', ref.address, () => system.stopActor(ref));
  }

  async function replaceNode(): Promise<void> {
    const node = script.pick(workers);
    if (journal.stops.some(({ target, until }) => target === node && until === never)) return;
    await script.stop('app', node, () => system.removeNode(node));
    await system.addNode(node);
  }

  async function kill(): Promise<void> {
    const node = script.pick(workers);
    if (random.chance(0.5)) await system.kill(node);
    else crash(node);
    // A system that is stopping emits no `node-down`.
    await sleep(1);
    journal.deaths.push({ node, at: journal.now() });
    await sleep(random.below(30));
    if (!system.isUp(node)) await system.restart(node);
  }

  // A dead thread excuses lost messages, so most runs have none.
  const nodeFaults = random.chance(0.3) ? 1 : 0;
  return {
    spawn: [10, attempt(spawn)],
    pool: [2, attempt(startPool)],
    tell: [8, () => script.tell('app', someone())],
    ask: [8, () => void script.ask('app', someone(), patienceMs)],
    hastyAsk: [3, () => void script.ask('app', someone(), 1 + random.below(10))],
    abortedAsk: [3, () => void script.ask('app', someone(), patienceMs, sleep(random.below(10)))],
    burst: [10, burst],
    stopActor: [3, attempt(stopActor)],
    replaceNode: [nodeFaults, attempt(replaceNode)],
    kill: [3 * nodeFaults, attempt(kill)],
  };
}
