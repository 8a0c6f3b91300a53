/** The inside of a node's thread: creates the runtime and answers the control plane. */
import { isActorDefinition, type SpawnOptions } from '../actor/behavior.ts';
import { NodeRuntime } from '../actor/node-runtime.ts';
import { seededRandom } from '../random.ts';
import { type NodeBirth, type NodeControl, outcomeOf, outcomeOfAsync } from './control.ts';
import { moduleInvalid } from './module-loading.ts';
import { Reporter } from './reporter.ts';
import type { ThreadPlatform } from './thread-platform.ts';
import { Wiring } from './wiring.ts';

/** @param blockWhilePaused returns when the thread may continue */
export function serveNode(
  settings: NodeBirth,
  platform: Pick<ThreadPlatform, 'clock' | 'loadModule' | 'linkOver'>,
  blockWhilePaused: () => void,
): { runtime: NodeRuntime; control: NodeControl } {
  const { node, incarnation } = settings;
  const reporter = new Reporter(async (reports) => settings.onReports(reports), platform.clock);
  const runtime = new NodeRuntime({
    node,
    clock: platform.clock,
    random: seededRandom(settings.seed).fork(`${node}#${incarnation}`),
    limits: settings.limits,
    isStandalone: settings.isStandalone,
    ...reporter.runtimeOptions(settings.isLogging),
  });
  const wiring = new Wiring(runtime, platform);

  async function spawn(name: string, moduleUrl: string, options: SpawnOptions, id: number): Promise<void> {
    const { default: definition } = await platform.loadModule(moduleUrl);
    if (!isActorDefinition(definition)) {
      throw moduleInvalid(moduleUrl, 'has no default export made by defineActor');
    }
    const cell = runtime.spawnUnder(undefined, name, definition, options);
    await cell.started;
    cell.onEnding = () => settings.onActorEnded(id);
    if (cell.isEnding) cell.onEnding();
  }

  async function stop(): Promise<void> {
    await runtime.stop();
    await reporter.drain();
  }

  const control: NodeControl = {
    ready: () => outcomeOf(() => {}),
    attach: (peer, port, life) => outcomeOf(() => wiring.attach(peer, port, life)),
    peerEnded: (peer, reason) => outcomeOf(() => wiring.ended(peer, reason)),
    setConditions: (peer, conditions) => outcomeOf(() => wiring.setConditions(peer, conditions)),
    spawn: (...order) => outcomeOfAsync(() => spawn(...order)),
    inspect: () => outcomeOf(() => runtime.inspect()),
    pause: () => outcomeOf(blockWhilePaused),
    stop: () => outcomeOfAsync(stop),
  };

  return { runtime, control };
}
