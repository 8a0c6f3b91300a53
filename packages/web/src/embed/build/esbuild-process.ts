/**
 * Runs the app's esbuild in a process that ends with the build. esbuild would keep its process, and only the thread that
 * has started one can reap it. So each thread that a development server replaces would leave a zombie.
 */
import { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { CodedError, messageOf } from '@quorate/core';
import { Semaphore } from '@quorate/core/internal';
import type * as Esbuild from 'esbuild';

/** Jest ignores changes of `require.cache`, so there builds at once would share a process, which the first one ends. */
const turns = new Semaphore(1);

/** @param use calls esbuild before its first `await` @throws CodedError ERR_MODULE_INVALID if esbuild is missing */
export function withEsbuild<Result>(use: (esbuild: typeof Esbuild) => Promise<Result>): Promise<Result> {
  return turns.run(async () => {
    const esbuild = loadOwnCopy('esbuild');
    if (esbuild === undefined) {
      const line = 'building actors and tasks needs one more package: npm install --save-dev esbuild';
      throw new CodedError('ERR_MODULE_INVALID', line, {});
    }
    const [result, child] = withStartedProcess(() => use(esbuild));
    try {
      return await result;
    } finally {
      if (child?.pid !== undefined && child.kill()) {
        child.ref();
        // `stop` does not wait for the exit, and old versions lack it.
        await Promise.all([once(child, 'exit'), esbuild.stop?.()]);
      }
    }
  });
}

function withStartedProcess<Result>(start: () => Result): [Result, ChildProcess | undefined] {
  let child: ChildProcess | undefined;
  const note = (message: unknown): void => {
    const { process: started } = Object(message);
    if (started instanceof ChildProcess) child = started;
  };
  subscribe('child_process', note);
  try {
    return [start(), child];
  } finally {
    unsubscribe('child_process', note);
  }
}

/** @throws CodedError ERR_MODULE_INVALID if it is installed but broken */
export function hasEsbuild(): boolean {
  return loadOwnCopy('esbuild') !== undefined;
}

/**
 * Each copy of the module has one process, and the app's tools may be using that of the cached copy.
 * The name and the places are variables, so that no file tracer copies esbuild into the output for production.
 * @returns undefined if the package is not installed
 */
function loadOwnCopy(name: string): typeof Esbuild | undefined {
  for (const place of [resolve('package.json'), import.meta.url]) {
    const load = createRequire(place);
    let path: string | undefined;
    try {
      path = load.resolve(name);
      return loadUncached(load, path);
    } catch (error) {
      if (path !== undefined || Object(error).code !== 'MODULE_NOT_FOUND') {
        const line = `${path ?? name} cannot be loaded: ${messageOf(error)}`;
        throw new CodedError('ERR_MODULE_INVALID', line, {}, { cause: error });
      }
    }
  }
  return undefined;
}

function loadUncached(load: NodeJS.Require, path: string): typeof Esbuild {
  const cached = load.cache[path];
  delete load.cache[path];
  try {
    return load(path);
  } finally {
    if (cached === undefined) delete load.cache[path];
    else load.cache[path] = cached;
  }
}
