/** Background work of the controller, with the options that the app has given in this process or else the defaults. */

import { environmentOf } from '@quorate/cluster/groups/environment';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import { CodedError, messageOf } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Call } from './call.ts';
import type { Lifetime } from './lifetime.ts';
import { repeat } from './repeat.ts';

/** How long a controller has to start the work before an open service does it instead. */
const controllerStartsMs = 1_000;
const retryAfterMs = 5_000;

export class TunedWork<Settings extends Record<string, number>> {
  #settings: Settings;
  /** One for each `run` in progress. */
  readonly #calls = new Set<Call>();

  constructor(defaults: Settings) {
    this.#settings = defaults;
  }

  get settings(): Settings {
    return this.#settings;
  }

  /** The latest value that was given for an option applies. The work is restarted if one has changed. */
  tune(given: { readonly [Name in keyof Settings]?: Settings[Name] | undefined }): void {
    for (const [name, former] of Object.entries(this.#settings)) {
      const value = given[name] ?? former;
      if (value === former) continue;
      this.#settings = { ...this.#settings, [name]: value };
      for (const call of this.#calls)
        call.abort(new CodedError('ERR_ABORTED', 'the options have changed', {}));
    }
  }

  /** @param work is repeated until its call ends */
  async run(
    cluster: Pick<GroupSource, 'clock' | 'stopped'>,
    signal: AbortSignal,
    work: (settings: Settings, call: Call) => Promise<void>,
  ): Promise<void> {
    const { clock } = cluster;
    const { warn } = environmentOf(cluster);
    const reportCause = (error: unknown): void =>
      warn(`restarting the background repair after an error: ${messageOf(error)}`);
    while (!signal.aborted) {
      using call = new Call(clock, {}).endsWith(signal);
      this.#calls.add(call);
      await repeat(
        { clock, signal: call.signal, warn, reportCause, retryAfterMs, retriesNotFound: true },
        () => work(this.#settings, call),
      );
      this.#calls.delete(call);
    }
  }

  /**
   * As {@link run}, unless the work is running already. No controller knows the options of a service that was opened on
   * a wrapper of the cluster, so that service does the work itself while it is open. With addresses it never does,
   * because the controller may be in another process.
   */
  async standIn(lifetime: Lifetime, work: (settings: Settings, call: Call) => Promise<void>): Promise<void> {
    const { group } = lifetime;
    if (this.#calls.size > 0 || environmentOf(group).hasRemoteMembers) return;
    using call = lifetime.call({});
    await pause(group.clock, controllerStartsMs, call.signal);
    if (this.#calls.size === 0) await this.run(group, call.signal, work);
  }
}
