/** Background work of the controller, with the options that the app has given in this process or else the defaults. */
import { type Clock, CodedError } from '@quorate/core';
import { Call } from './call.ts';

export class TunedWork<Settings extends Record<string, number>> {
  #settings: Settings;
  #current: Call | undefined;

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
      this.#current?.abort(new CodedError('ERR_ABORTED', 'the options have changed', {}));
    }
  }

  /** @param work continues until its call ends, and never rejects */
  async run(
    clock: Clock,
    signal: AbortSignal,
    work: (settings: Settings, call: Call) => Promise<void>,
  ): Promise<void> {
    while (!signal.aborted) {
      using call = new Call(clock, {}).endsWith(signal);
      this.#current = call;
      await work(this.#settings, call);
    }
  }
}
