/** One run of an embedded cluster and its services, on the code of one build. */
import '../definitions.ts';
import { resolve, sep } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/consensus';
import { environmentOf } from '@quorate/consensus/internal';
import { hasCode, loadModule, moduleInvalid, optionInvalid } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { handlersOf, isActorDefinition } from '../actors/definition.ts';
import { DurableActors, unfinishedCallsOf } from '../actors/durable-actors.ts';
import type { DurableActorDefinition } from '../actors/handlers.ts';
import { Jobs } from '../jobs/jobs.ts';
import { loadingMsMax } from '../jobs/task-runner.ts';
import { type BuiltModules, buildInvalid } from './built-modules.ts';
import type { EmbeddedApp, Settings } from './embed-options.ts';

/** With the steps after it, a server still ends within five seconds. */
const lastCallsMsMax = 2_000;
const lookAtCallsMs = 2;
/** The aborted tasks get a second to clean up. Without a quorum, leases expire instead of being revoked. */
const afterDrainMsMax = 1_500;
const lateCodes = ['ERR_ASK_TIMEOUT', 'ERR_OUTCOME_UNKNOWN', 'ERR_NO_QUORUM'] as const;

interface Code {
  readonly modules: Pick<ClusterOptions, 'stateMachine' | 'stateMachines'>;
  readonly actors: ReadonlyMap<string, DurableActorDefinition>;
  readonly tasks: Readonly<Record<string, URL>>;
}

/**
 * The definitions come from the build, as those of the nodes do. The app's own may be older or newer.
 * @throws CodedError ERR_MODULE_INVALID, ERR_OPTION_INVALID
 */
export async function loadCode(settings: Settings, built: BuiltModules): Promise<Code> {
  const { stateMachine, storage } = settings.cluster;
  requireDataOutside(built.output, storage);
  built.use();
  // Threads do this by themselves. In the app's thread it affects all later stacks, so it needs a reason.
  if (settings.reload || settings.jobs?.threads === false) process.setSourceMapsEnabled(true);
  const stateMachines = new Map<string, URL>();
  for (const [key, given] of Object.entries(settings.stateMachines))
    stateMachines.set(
      key,
      built.importUrlOf(given instanceof URL ? given : built.urlOf('stateMachines', key)),
    );
  const actors = new Map<string, DurableActorDefinition>();
  for (const [key, given] of Object.entries(settings.actors)) {
    const url = built.importUrlOf(built.urlOf('actors', key));
    const definition = (await loadModule(url.href, { withinMs: loadingMsMax }))['default'];
    if (!isActorDefinition(definition))
      throw moduleInvalid(url.href, 'has no default export created by defineDurableActor()');
    if (!settings.reload) requireCurrent(key, { given, definition });
    stateMachines.set(key, url);
    actors.set(key, definition);
  }
  return {
    modules: {
      ...(stateMachine && { stateMachine: built.importUrlOf(stateMachine) }),
      stateMachines: Object.fromEntries(stateMachines),
    },
    actors,
    tasks: Object.fromEntries(Object.keys(settings.tasks).map((key) => [key, built.urlOf('tasks', key)])),
  };
}

/** @param closing ends the start */
export async function startApp(settings: Settings, code: Code, closing: AbortSignal): Promise<EmbeddedApp> {
  const { signal: own, storage } = settings.cluster;
  const signal = own === undefined ? closing : AbortSignal.any([own, closing]);
  let cluster: Cluster | undefined;
  try {
    const started = await Cluster.start({ ...settings.cluster, ...code.modules, signal });
    cluster = started;
    if (settings.reload && Object(storage).shared === true && cluster.here.length === 0)
      environmentOf(cluster).warn(
        'another process owns the shared directory, so its code applies, and an edit takes effect when that process reloads',
      );
    const jobs = await Jobs.open(cluster, { signal, ...settings.jobs });
    const actors = await Promise.all(
      Array.from(code.actors, async ([key, definition]) => [
        key,
        await DurableActors.open(started, key, definition, { jobs, signal }),
      ]),
    );
    return { cluster, jobs, actors: Object.fromEntries(actors), tasks: code.tasks };
  } catch (error) {
    await cluster?.stop();
    throw closing.aborted ? closing.reason : error;
  }
}

export async function stopApp(
  { cluster, jobs, actors }: EmbeddedApp,
  drainMs: number | undefined,
): Promise<void> {
  const opened = Object.values<DurableActors>(actors);
  try {
    // The watches end first, because a server waits for its streams.
    const closed = Promise.allSettled(opened.map((one) => one.close()));
    await untilCallsEnd(cluster, opened);
    await jobs.close({
      ...(drainMs !== undefined && { drainMs }),
      timeoutMs: (drainMs ?? 0) + afterDrainMsMax,
    });
    await closed;
  } catch (error) {
    // Stopping the cluster ends whatever has not finished in time.
    if (!lateCodes.some((code) => hasCode(error, code))) throw error;
  } finally {
    await cluster.stop();
  }
}

async function untilCallsEnd(cluster: Cluster, actors: readonly DurableActors[]): Promise<void> {
  const { clock, stopped } = cluster;
  const { hasCallsInFlight } = environmentOf(cluster);
  const deadlineMs = clock.nowMs() + lastCallsMsMax;
  // A call is sent at the end of the turn in which it was made, and may have several steps, so one look is not enough.
  for (let idleLooks = 0; idleLooks < 2 && clock.nowMs() < deadlineMs && !stopped.aborted; ) {
    await pause(clock, lookAtCallsMs, stopped);
    const isBusy = hasCallsInFlight?.() === true || actors.some((one) => unfinishedCallsOf(one) > 0);
    idleLooks = isBusy ? 0 : idleLooks + 1;
  }
}

/** Catches a deployment that has built the app again, but not the folder. */
function requireCurrent(key: string, { given, definition }: Record<'given' | 'definition', unknown>): void {
  const { methods } = handlersOf(definition);
  const missing = [...handlersOf(given, `actors.${key}`).methods.keys()].find((name) => !methods.has(name));
  if (missing !== undefined)
    throw buildInvalid(
      `the build is out of date, because actors.${key} lacks the method ${missing} there: run "quorate build"`,
    );
}

function requireDataOutside(output: string, storage: ClusterOptions['storage']): void {
  const { directory } = Object(storage);
  if (typeof directory === 'string' && `${resolve(directory)}${sep}`.startsWith(output + sep))
    throw optionInvalid(
      'storage.directory',
      directory,
      `a directory outside of ${output}, which builds replace`,
    );
}
