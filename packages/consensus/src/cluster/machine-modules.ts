/** Which module a key stands for in this process. The log holds only keys, because paths differ between machines. */

const registered = new Map<string, URL>();

/** For libraries: makes the state machine in `module` known under `key` to every cluster of this process. */
export function registerStateMachine(key: string, module: URL): void {
  registered.set(key, module);
}
