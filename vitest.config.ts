/**
 * Six projects. `unit`, `isolated` and `mocking` read every package's sources, so nothing has to be built between an
 * edit and its test. With `--mode=ci` the first two use the build, which is quicker. `threads` and `waiting` start
 * real workers, which can only load JavaScript: they run against `dist/`. So does `simulated`, which only computes.
 * Each project that loads `dist/` builds it first. A test never mixes the two.
 *
 * The files of `unit` share their processes, because loading the sources takes longer than most of them.
 * A file that replaces methods or globals, or measures the heap or CPU time, needs a process of its own, and is named
 * `*.isolated.test.ts`. One that replaces modules or their exports, or names a source by URL, also needs the sources
 * in CI, and is named `*.mocking.test.ts`.
 *
 * The first three compute and wait for nothing, so they take every core. The threads project measures time
 * on workers and disks of its own: it runs afterwards, one file at a time. In CI, tests that only compute run beside
 * it at the lowest priority. The files of `waiting` mostly wait for elections, leases and timeouts, so two run at a time.
 *
 * `npm test` shows within a few minutes that an installation works. A file that takes longer than a second or two says
 * `@module-tag slow` in its first line, and `npm run test:all` runs it too. CI runs all of them, except the files and
 * cases with the tag `nightly`, which have a part of their own, and two thirds of the files with the tag `rotating`.
 *
 * Files named `*.browser.test.ts` need Chromium, nginx and PostgreSQL installed. Only `npm run test:browser` runs them.
 * Files named `*.etcd.test.ts` need etcd installed. Only `npm run test:etcd` runs them.
 * Files named `*.postgres.test.ts` need PostgreSQL and pgbouncer installed. Only `npm run test:postgres` runs them.
 * Files named `*.nats.test.ts` need nats-server installed. Only `npm run test:nats` runs them.
 * Files named `*.deploy.test.ts` need the tools that check `deploy/`. Only `npm run test:deploy` runs them.
 * Files named `*.redis.test.ts` need redis-server installed. Only `npm run test:redis` runs them.
 * Files named `*.windows.test.ts` need Wine and the Windows build of Node. Only `npm run test:windows` runs them.
 * Files named `*.install.test.ts` need the npm registry. Only `npm run test:install` runs them.
 * Files named `*.network.test.ts` take many minutes, and some need network namespaces. Only `npm run test:network` runs them.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { defineConfig, type Plugin, type TestProjectInlineConfiguration } from 'vitest/config';
import { summaryReporter } from './.ci/summary-reporter.ts';
import { turn } from './packages/core/test/ci-sample.ts';

const sources = ['quorate-source', 'node', 'import', 'default'];

const root = import.meta.dirname;
const testFiles = ['packages', 'examples', 'test']
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true }).map((file) =>
      `${folder}/${file}`.replaceAll(sep, '/'),
    ),
  )
  .filter((file) => file.endsWith('.test.ts') && !file.includes('/node_modules/'));

/** Inside a folder, such as that of a package, only its own tests run. */
const startedIn = relative(root, process.cwd()).replaceAll(sep, '/');
const elsewhere = /^(\.\.|$)/.test(startedIn)
  ? []
  : testFiles.filter((file) => !file.startsWith(`${startedIn}/`));

function filesWhere(holds: (text: string) => boolean): string[] {
  return testFiles.filter((file) => holds(readFileSync(join(root, file), 'utf8')));
}

/** The files that a filter on `slow` or `nightly` skips. Vitest would import each of them first, which takes a minute in all. */
function filteredOut(): string[] {
  if (process.argv.includes('--tags-filter=nightly')) return filesWhere((text) => !text.includes('nightly'));
  const filter = process.argv.find((argument) => /^--tags-filter=!?slow$/.test(argument));
  if (filter === undefined) return [];
  return filesWhere((text) =>
    filter.includes('!') ? text.includes('@module-tag slow') : !/@module-tag slow|tags:.*'slow'/.test(text),
  );
}

const waitingFiles = [
  'packages/cluster/test/addresses/*.threads.test.ts',
  'packages/services/test/addresses/*.threads.test.ts',
  'packages/services/test/processes/counting*.threads.test.ts',
  'packages/cli/test/lock.threads.test.ts',
  'packages/core/test/socket/tls-transport.threads.test.ts',
  'packages/sql/test/side-threads.threads.test.ts',
  'packages/storage/test/lock/directory-lock.threads.test.ts',
  'packages/web/test/http/client.threads.test.ts',
];

const simulatedFiles = [
  'packages/{bench/test/commands/sim,simulation/test}/**/*.threads.test.ts',
  'packages/bench/test/commands/study/papers.threads.test.ts',
  'packages/services/test/workflows/guide.threads.test.ts',
  'examples/library/book.threads.test.ts',
];

/** `.ci/run` sets the variable for the tests that need another mode. */
// biome-ignore lint/suspicious/noUndeclaredEnvVars: Turborepo runs no tests
const isInCi = process.argv.includes('--mode=ci') || process.env['QUORATE_TEST_MODE'] === 'ci';

/** Tells tests to repeat less. The projects do not inherit `--mode`. */
const testMode = { QUORATE_TEST_MODE: isInCi ? 'ci' : '' };

/** `.ci/run` collects the times of all files in this folder. */
// biome-ignore lint/suspicious/noUndeclaredEnvVars: Turborepo runs no tests
const ciLogs = process.env['QUORATE_CI_LOGS'];
const timing = ciLogs === undefined ? [] : ['.ci/cpu-time.ts'];
const summary = ciLogs === undefined ? [] : [summaryReporter(ciLogs)];
const setupFiles = [...timing, 'build/fixed-seed.js'];

/** For a project that loads `dist/`. */
const building = (others: readonly string[]) => ({
  globalSetup: ['build/before-tests.js'],
  setupFiles: ['build/require-build.ts', ...others],
});

/** Extra certificates make every process that a test starts read all roots, which triples the time of Node's start. */
const env = { NODE_EXTRA_CA_CERTS: '' };

/** Node loads the build itself. Vitest would transform it, and turn each use of an import into a call. */
const server = { deps: { external: [/\/(packages\/\w+|examples)\/dist\//] } };

/** To avoid those calls, the slow tests in CI get the built form of each source that they import. */
const builtSources: Plugin = {
  name: 'built-sources',
  enforce: 'pre',
  resolveId(id, importer) {
    if (importer === undefined || !id.startsWith('.')) return undefined;
    const file = join(importer, '..', id).replaceAll(sep, '/');
    const built = file.replace(/(\/packages\/\w+)\/src\/(.*)\.ts$/, '$1/dist/$2.js');
    return built === file ? undefined : built;
  },
};

/** In CI, tests that only compute get the processor time that the tests on real threads leave. */
const computingTimeoutMs = 3_600_000;

/**
 * A simulation runs thousands of functions, none of which is very hot, so V8 would spend a third of the CPU time on
 * optimizing them. That is free on a spare core, but CI has none. The first flag exists only on Node 20.
 */
const execArgv =
  isInCi && process.versions.node.startsWith('20.')
    ? ['--interrupt-budget=500000', '--max-inlined-bytecode-size-cumulative=100']
    : [];

/** Each thread compiles for itself, and those of a test end too soon to repay the compiler that Node 24 has added. */
const execArgvForThreads = isInCi ? ['--no-maglev'] : [];

/** The files with the tag `rotating` that the other two of three turns run. */
const ofOtherTurns = isInCi
  ? filesWhere((text) => text.includes('@module-tag rotating'))
      .sort()
      .filter((_, at) => at % 3 !== turn % 3)
  : [];

const neverRun = ['**/node_modules/**', '**/dist/**', ...elsewhere, ...ofOtherTurns];
const skipped = [
  ...neverRun,
  ...filteredOut(),
  ...(isInCi ? filesWhere((text) => text.includes('@module-tag nightly')) : []),
];

function onSources(
  name: string,
  { include, exclude, isolate }: { include: string[]; exclude: string[]; isolate: boolean },
): TestProjectInlineConfiguration {
  const isOnBuild = isInCi && name !== 'mocking';
  const resolution = isOnBuild
    ? { plugins: [builtSources] }
    : {
        resolve: { conditions: sources },
        ssr: { resolve: { conditions: sources, externalConditions: sources } },
      };
  return {
    ...resolution,
    test: {
      name,
      server,
      include,
      exclude: [
        '**/*.{threads,browser,deploy,etcd,postgres,nats,redis,install,network,windows}.test.ts',
        ...exclude,
        ...skipped,
      ],
      isolate,
      execArgv,
      env: { ...testMode, QUORATE_TEST_CODE: isOnBuild ? 'build' : 'sources' },
      // Transforming the sources takes longer than most files, so a later run reuses the result.
      experimental: { fsModuleCache: true },
      ...(isOnBuild ? building(setupFiles) : { setupFiles }),
      testTimeout: computingTimeoutMs,
      hookTimeout: computingTimeoutMs,
      maxWorkers: '100%',
      sequence: { groupOrder: 0 },
    },
  };
}

function onBuild(
  name: string,
  files: { include: string[]; exclude: string[]; maxWorkers: number; groupOrder: number },
  timeoutMs = 120_000,
): TestProjectInlineConfiguration {
  const { include, exclude, maxWorkers, groupOrder } = files;
  return {
    test: {
      name,
      include,
      exclude: [...exclude, ...skipped],
      server,
      env: { ...env, ...testMode },
      ...building(setupFiles),
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      pool: 'forks',
      execArgv: name === 'simulated' ? execArgv : execArgvForThreads,
      maxWorkers,
      sequence: { groupOrder },
    },
  };
}

const tags = [
  { name: 'slow', description: 'Takes longer than two seconds; `npm test` leaves it out.' },
  { name: 'nightly', description: 'Is slow and guards no data; `--mode=ci` leaves it out.', skip: isInCi },
  { name: 'rotating', description: 'A file that guards no data; `--mode=ci` runs it in every third turn.' },
  { name: 'long', description: 'On PostgreSQL, protects no data beyond the other tests; runs at night.' },
];

const selfContained = defineConfig({
  test: {
    root,
    tags,
    reporters: ['default', ...summary],
    projects: [
      onSources('unit', {
        include: ['packages/*/test/**/*.test.ts', 'test/repository/**/*.test.ts'],
        exclude: ['**/*.{isolated,mocking}.test.ts'],
        isolate: false,
      }),
      onSources('isolated', {
        include: ['packages/*/test/**/*.isolated.test.ts'],
        exclude: [],
        isolate: true,
      }),
      onSources('mocking', { include: ['packages/*/test/**/*.mocking.test.ts'], exclude: [], isolate: true }),
      onBuild('threads', {
        include: ['packages/*/test/**/*.threads.test.ts', '{examples,test/install}/**/*.threads.test.ts'],
        exclude: [...waitingFiles, ...simulatedFiles],
        maxWorkers: 1,
        groupOrder: 1,
      }),
      onBuild('waiting', { include: waitingFiles, exclude: [], maxWorkers: 2, groupOrder: 2 }),
      onBuild(
        'simulated',
        { include: simulatedFiles, exclude: [], maxWorkers: 2, groupOrder: 3 },
        computingTimeoutMs,
      ),
    ],
  },
});

/** These assert how long something takes on a real server, or depend on a short lease, so no other file runs beside them. */
const timedOnServers = [
  'packages/services/test/etcd/outages.etcd.test.ts',
  'packages/services/test/postgres/{embed,guarantees}.postgres.test.ts',
  'packages/services/test/rows/{contract,fail-overs}.postgres.test.ts',
  'packages/services/test/workflows/direct/faults.postgres.test.ts',
];

function needingServer(kind: string) {
  const all = [`{packages/*/test,examples}/**/*.${kind}.test.ts`];
  const project = (name: string, include: string[], exclude: string[], maxWorkers: number) => ({
    test: {
      name,
      include,
      exclude: [...exclude, ...neverRun],
      server,
      // The tests of the deployment install packages, for which a proxy may need the extra certificates.
      env: kind === 'deploy' ? {} : env,
      execArgv: execArgvForThreads,
      ...building(timing),
      testTimeout: 120_000,
      hookTimeout: 120_000,
      maxWorkers,
      sequence: { groupOrder: maxWorkers },
    },
  });
  const timed = timedOnServers.filter((file) => file.endsWith(`.${kind}.test.ts`));
  // Each file has a server of its own, so in CI two run at a time.
  const projects =
    isInCi && timed.length > 0
      ? [project(`${kind}-timed`, timed, [], 1), project(kind, all, timed, 2)]
      : [project(kind, all, [], 1)];
  return defineConfig({ test: { root, tags, reporters: ['default', ...summary], projects } });
}

const ofInstallation = (mode: string) =>
  defineConfig({
    test: {
      root,
      include: [`test/install/*.${mode}.test.ts`],
      exclude: neverRun,
      ...building(timing),
      reporters: ['verbose', ...summary],
      testTimeout: 900_000,
      hookTimeout: 900_000,
      maxWorkers: 1,
    },
  });

const onNetwork = defineConfig({
  test: {
    root,
    include: ['packages/*/test/**/*.network.test.ts'],
    exclude: neverRun,
    server,
    ...building([...timing, 'packages/cli/test/network/end-with-vitest.ts']),
    reporters: ['verbose', ...summary],
    testTimeout: 1_200_000,
    hookTimeout: 120_000,
    maxWorkers: 1,
  },
});

export default defineConfig(({ mode }) => {
  if (mode === 'network') return onNetwork;
  if (['browser', 'deploy', 'etcd', 'postgres', 'nats', 'redis'].includes(mode)) return needingServer(mode);
  return ['install', 'windows'].includes(mode) ? ofInstallation(mode) : selfContained;
});
