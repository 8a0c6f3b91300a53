/** Puts a pool that owns its threads together: a private node in the app's thread, its queue, and the worker set. */
import type { AskOptions, BoundRef } from '../actor/actor-ref.ts';
import { defineActor } from '../actor/behavior.ts';
import { asFailedAsk } from '../actor/handler-errors.ts';
import { NodeRuntime } from '../actor/node-runtime.ts';
import { Pool, type PoolOwner } from '../actor/pool.ts';
import { delayMsMax, platformKey } from '../async/clock.ts';
import type { NodeId } from '../brand.ts';
import { checkNames } from '../checks.ts';
import { CodedError, messageOf } from '../errors/coded-error.ts';
import { seededRandom } from '../random.ts';
import { SystemReports } from '../system/system-reports.ts';
import { copyOfArgument } from '../thread/argument.ts';
import { heapLimitWarning } from '../thread/heap-limits.ts';
import { settlesWithin } from '../thread/node-handle.ts';
import { handlersMsOf } from '../thread/orderly-stops.ts';
import type { ThreadPlatform } from '../thread/thread-platform.ts';
import { Wiring } from '../thread/wiring.ts';
import { backgroundThreads } from '../thread/worker-threads.ts';
import { address, type PoolParts, poolName } from './pool-thread.ts';
import { settingsOf } from './settings.ts';
import type { ThreadPoolOptions } from './thread-pool.ts';
import { watchCall } from './watch-call.ts';
import { WorkerSet } from './worker-set.ts';

const app = 'app' as NodeId;
/** The timer of this deadline keeps the process alive while a call is open. */
const patient = { timeoutMs: delayMsMax };
const tellsCheckMs = 50;
const stoppedLine = 'the pool was stopped, by stop(), at the end of its "await using", or on "beforeExit"';
const stopped = (): CodedError => asFailedAsk(new CodedError('ERR_STOPPED', stoppedLine, { address }));

/** @returns a `ThreadPool`, whose type only `startPool` knows */
export async function openPool(moduleUrl: string, options: ThreadPoolOptions): Promise<object> {
  const settings = settingsOf(options);
  const { mailbox = {}, concurrency, interruptAfterMs, heapMiB, stopTimeoutMs } = settings;
  const argument = copyOfArgument(settings.argument);
  const platform: ThreadPlatform = Reflect.get(options, platformKey) ?? backgroundThreads('never');
  const { clock } = platform;
  const reports = new SystemReports(settings.log, true, clock);
  const heapWarning = heapMiB === undefined ? undefined : heapLimitWarning(heapMiB);
  if (heapWarning !== undefined) reports.warn(heapWarning);
  const local = new NodeRuntime({
    node: app,
    clock,
    random: seededRandom(platform.randomSeed()),
    stopTimeoutMs: handlersMsOf(stopTimeoutMs),
    isStandalone: true,
    ...reports.optionsOfLocal(app),
  });
  const wiring = new Wiring(local, platform);
  const parts: PoolParts = { moduleUrl, settings, platform, local, wiring, reports };
  const definition = defineActor(() => ({ receive() {} }));
  const queue = local.spawnUnder(undefined, poolName, definition, { mailbox });
  const waiting = (): number => queue.mailbox.depth;
  const workers = new WorkerSet({ ...parts, waiting, onChange: () => pool.refresh() }, argument);
  const owner: PoolOwner = {
    queued: () => workers.noteLoad(),
    assigned: (node, letter) => watchCall(parts, workers, node, letter),
    refusal() {
      const line = `pool ${address} cannot start a thread: ${messageOf(workers.failure)}`;
      return new CodedError('ERR_DEAD_LETTER', line, { address }, { cause: workers.failure });
    },
  };
  const interrupt = (node: NodeId): void => workers.interrupt(node);
  const ofPool = { nodes: workers.nodes, concurrency, interruptAfterMs, interrupt, owner };
  const pool: Pool = new Pool(local, queue, ofPool, (node) => workers.stateOf(node));

  let stopping: Promise<void> | undefined;
  const forgetIdle = platform.whenIdle?.(() => (pool.hasTells ? holdForTells() : void stop()));
  /** No caller waits for a tell, so this timer keeps the process alive. After the last one, it is idle again. */
  function holdForTells(): void {
    if (stopping === undefined && pool.hasTells) clock.after(tellsCheckMs, holdForTells);
  }
  function stop(): Promise<void> {
    forgetIdle?.();
    queue.stop();
    stopping ??= workers.stop(queue.ended.then(() => local.stop()));
    return stopping;
  }

  /** The threads do not keep the process alive, so this timer does. Once the queue has ended, the stop takes over. */
  const held = (renewal: Promise<void>): Promise<void> =>
    settlesWithin(clock, Promise.race([renewal, queue.ended]), delayMsMax).then(() => renewal);

  await held(workers.renew({})).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const ref = local.ref(address) as BoundRef;
  return {
    address,
    tell: (message: unknown) => ref.tell(message),
    ask: (message: unknown, given?: Partial<AskOptions>) =>
      stopping === undefined ? ref.ask(message, withoutDeadline(given)) : Promise.reject(stopped()),
    stream: (message: unknown, given?: Partial<AskOptions>) => ref.stream(message, withoutDeadline(given)),
    stats: () => ({ threads: workers.threads.size, running: workers.running, waiting: waiting() }),
    async renew(changes: { readonly argument?: unknown } = {}) {
      checkNames(changes, ['argument']);
      if (stopping !== undefined) throw stopped();
      await held(workers.renew('argument' in changes ? { argument: copyOfArgument(changes.argument) } : {}));
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Invalid options stay as they are, so that the ask rejects them. */
function withoutDeadline(given: Partial<AskOptions> = patient): Partial<AskOptions> {
  const isOpen = typeof given === 'object' && given !== null && given.timeoutMs === undefined;
  return isOpen ? { ...given, ...patient } : given;
}
