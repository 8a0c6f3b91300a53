/**
 * The folder in which the tests of a file make their apps, with the tarball and Node 24. `QUORATE_APPS` can name a folder
 * that is kept, so that the next run need not install the frameworks again, and `QUORATE_TARBALL` a tarball to use.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { App } from '../app.ts';
import { installTool, pack } from '../sources.ts';

export const npmInstall = ['install', '--prefer-offline', '--no-audit', '--no-fund'];

const environment = {
  NO_COLOR: '1',
  NEXT_TELEMETRY_DISABLED: '1',
  NUXT_TELEMETRY_DISABLED: '1',
  // Whether tsx has a process of esbuild would depend on earlier runs.
  TSX_DISABLE_CACHE: '1',
};

export class Workshop {
  tarball = '';
  readonly #folder: string;
  readonly #tools: string[] = [];
  readonly #isKept: boolean;
  readonly #environment: NodeJS.ProcessEnv;

  constructor() {
    const { QUORATE_APPS: kept, QUORATE_TARBALL: tarball } = process.env;
    this.#folder = kept ?? mkdtempSync(join(tmpdir(), 'quorate-frameworks-'));
    this.#isKept = kept !== undefined;
    // pnpm leaves nothing in the stores of the user.
    const store = join(this.#folder, 'pnpm');
    this.#environment = {
      ...environment,
      XDG_DATA_HOME: store,
      XDG_CACHE_HOME: store,
      XDG_STATE_HOME: store,
    };
    mkdirSync(this.#folder, { recursive: true });
    // npm would not read a tarball again that has the path of the installed one.
    const packed = mkdtempSync(join(this.#folder, 'tarball-'));
    beforeAll(async () => {
      this.tarball = tarball ?? (await pack(packed));
      if (!process.version.startsWith('v24.')) await this.addTool('node@24');
    });
    afterAll(() => rmSync(kept === undefined ? this.#folder : packed, { recursive: true, force: true }));
  }

  app(name: string): App {
    const app = new App(join(this.#folder, name), this.#tools, this.#environment);
    const packages = join(app.folder, 'node_modules');
    if (existsSync(this.#shelfOf(app)) && !existsSync(packages)) renameSync(this.#shelfOf(app), packages);
    return app;
  }

  /** Puts a program from the registry on the `PATH` of the apps that are made from now on. */
  async addTool(specifier: string): Promise<void> {
    this.#tools.push(await installTool(this.#folder, specifier));
  }

  /** Copies some paths of an app to an empty folder outside of it, where Node cannot find the app's packages. */
  deploy(app: App, paths: readonly string[], name = `${basename(app.folder)}-deployed`): App {
    const folder = join(this.#folder, name);
    rmSync(folder, { recursive: true, force: true });
    for (const path of paths)
      cpSync(join(app.folder, path), join(folder, path), { recursive: true, verbatimSymlinks: true });
    return new App(folder, this.#tools, this.#environment);
  }

  /** Deletes a project, so that no absolute path or link in its output leads anywhere. */
  delete(app: App): void {
    if (this.#isKept) {
      rmSync(this.#shelfOf(app), { recursive: true, force: true });
      renameSync(join(app.folder, 'node_modules'), this.#shelfOf(app));
    }
    rmSync(app.folder, { recursive: true });
  }

  /** Where the packages of a deleted project wait for the next run. Node does not look there. */
  #shelfOf(app: App): string {
    return `${app.folder}-packages`;
  }

  /** A new directory for data, outside of every app. */
  data(): { DATA_DIRECTORY: string } {
    return { DATA_DIRECTORY: mkdtempSync(join(this.#folder, 'data-')) };
  }
}
