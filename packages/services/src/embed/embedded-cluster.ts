/** Starts, reloads and closes the cluster of one storage, one step at a time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CodedError } from '@quorate/core';
import { Turns, warnOnce } from '@quorate/core/internal';
import { BuiltModules } from './built-modules.ts';
import { DevelopmentBuilds } from './development-builds.ts';
import { type EmbeddedApp, moduleKinds, type Settings } from './embed-options.ts';
import { loadCode, startApp, stopApp } from './running-app.ts';

/** A reload delays a request, so a longer task is aborted and runs again with the new code. */
const reloadDrainMs = 2_000;

interface Running {
  readonly app: EmbeddedApp;
  readonly settings: Settings;
  readonly developmentId: string | undefined;
}

export class EmbeddedCluster {
  readonly #builds = new DevelopmentBuilds();
  readonly #closing = new AbortController();
  readonly #steps = new Turns(1);
  #closed: Promise<void> | undefined;
  #running: Running | undefined;
  /** A bundle that was evaluated before an edit of the options must not bring the former ones back. */
  #newest: { readonly settings: Settings; readonly evaluation: number } | undefined;
  /** Takes the place of `'memory'`, so that the data outlasts a reload. */
  #temporary: { readonly directory: string; readonly remove: () => void } | undefined;

  /** @param evaluation counts the calls of `embed` in this process */
  async open(settings: Settings, evaluation: number): Promise<EmbeddedApp> {
    this.#closing.signal.throwIfAborted();
    if (evaluation > (this.#newest?.evaluation ?? 0)) this.#newest = { settings, evaluation };
    const running = await this.#steps.run(() => this.#current(this.#newest?.settings ?? settings));
    this.#closing.signal.throwIfAborted();
    requireSameModules(settings, running.settings);
    return running.app;
  }

  close(drainMs: number | undefined): Promise<void> {
    this.#closing.abort(new CodedError('ERR_STOPPED', 'this embedded cluster has been closed', {}));
    this.#closed ??= this.#steps.run(() => this.#stop(drainMs).finally(this.#temporary?.remove));
    return this.#closed;
  }

  async #current(settings: Settings): Promise<Running> {
    const { signal } = this.#closing;
    signal.throwIfAborted();
    const running = this.#running?.app.cluster.stopped.aborted ? undefined : this.#running;
    if (running !== undefined && !(running.settings.reload && settings.reload)) return running;
    const modules = settings.reload
      ? await this.#builds.current(settings.build, warnOnce)
      : BuiltModules.find(settings.build.folder);
    const { developmentId } = modules;
    if (running && running.developmentId === developmentId && isSame(running.settings, settings))
      return running;
    // This comes before the stop, so that code which does not load leaves the former cluster running.
    const code = await loadCode(settings, modules);
    await this.#stop(reloadDrainMs);
    const app = await startApp(this.#withLastingStorage(settings), code, signal);
    this.#running = { app, settings, developmentId };
    return this.#running;
  }

  async #stop(drainMs: number | undefined): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    if (running !== undefined) await stopApp(running.app, drainMs);
  }

  #withLastingStorage(settings: Settings): Settings {
    if (!settings.reload || settings.cluster.storage !== 'memory') return settings;
    if (this.#temporary === undefined) {
      const directory = mkdtempSync(join(tmpdir(), 'quorate-embed-'));
      const remove = (): void => {
        process.off('exit', remove);
        rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
      };
      process.on('exit', remove);
      this.#temporary = { directory, remove };
    }
    return {
      ...settings,
      cluster: { ...settings.cluster, storage: { directory: this.#temporary.directory } },
    };
  }
}

function isSame(one: Settings, other: Settings): boolean {
  return one === other || textOf(one) === textOf(other);
}

/** It leaves out the objects that each evaluation creates anew. */
function textOf(settings: Settings): string {
  const keys = moduleKinds.map((kind) =>
    Object.entries(settings[kind]).map(([key, value]) => [key, value instanceof URL && value.href]),
  );
  return JSON.stringify([keys, { ...settings.cluster, log: undefined }, settings.jobs]);
}

/** @throws CodedError ERR_OPTION_INVALID */
function requireSameModules(wanted: Settings, running: Settings): void {
  if (wanted === running) return;
  for (const kind of moduleKinds) {
    const missing = Object.keys(wanted[kind]).find((key) => !Object.hasOwn(running[kind], key));
    if (missing === undefined) continue;
    const line = `another call of embed runs this storage without ${kind}.${missing}: call embed in one module, and import that`;
    throw new CodedError('ERR_OPTION_INVALID', line, { option: kind });
  }
}
