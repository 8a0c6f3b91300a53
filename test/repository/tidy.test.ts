/** What a reviewer would otherwise have to remember: held by a test over the sources themselves. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  bannedInProtocols,
  bannedInReplicatedCode,
  layersIn,
  mayImport,
  mayImportInProtocols,
  protocolFolders,
  replicatedCode,
} from './layers.ts';

const root = resolve(import.meta.dirname, '../..');

interface Source {
  readonly path: string;
  readonly text: string;
  readonly code: string;
  readonly imports: readonly string[];
}

function filesBelow(folder: string, extension: string): string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension) && !/(^|\/)(node_modules|dist)\//.test(name))
    .map((name) => join(folder, name))
    .sort();
}

function read(path: string): Source {
  const text = readFileSync(join(root, path), 'utf8');
  // Comments may speak of anything; only code is held to the bans.
  const code = text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/^\s*\/\/.*$/gm, '');
  const statements = /^(?:import|export)\b[^;']*?from '([^']+)'|^import '([^']+)'|\bimport\('([^']+)'\)/gm;
  const imports = [...code.matchAll(statements)].map((match) => (match[1] ?? match[2] ?? match[3]) as string);
  // A URL after "such as" is an example in an error message.
  const urls = [...code.matchAll(/(?<!such as )new URL\('(\.[^']+\.js)', import\.meta\.url\)/g)].map(
    (match) => match[1] as string,
  );
  return { path, text, code, imports: [...imports, ...urls] };
}

/** Files of the same package. */
function filesImportedBy({ path, imports }: Source): string[] {
  return imports
    .filter((target) => target.startsWith('.'))
    .map((target) => relative(root, resolve(root, dirname(path), target)).replace(/\.js$/, '.ts'));
}

/** What a package lets others reach: its `exports`, and the command. */
function entryPoints(name: string): string[] {
  const { exports } = JSON.parse(readFileSync(join(root, `packages/${name}/package.json`), 'utf8'));
  const entries = Object.values<{ readonly 'quorate-source': string }>(exports);
  return [...entries.map((entry) => entry['quorate-source']), 'src/cli.ts'].map((path) =>
    join('packages', name, path),
  );
}

const packages = Object.keys(mayImport);
const sources = packages.flatMap((name) => filesBelow(`packages/${name}/src`, '.ts')).map(read);
const tests = packages.flatMap((name) => filesBelow(`packages/${name}/test`, '.ts')).map(read);

describe('layers', () => {
  test.each(packages)('%s imports only what lies below it', (name) => {
    // Not itself: by its own name a file could get around the layers inside the package.
    const allowed = mayImport[name] ?? [];
    const wrong = sources
      .filter(({ path }) => path.startsWith(`packages/${name}/`))
      .flatMap(({ path, imports }) => imports.map((target) => ({ path, target })))
      .filter(({ target }) => target.startsWith('@quorate/'))
      .filter(({ target }) => !allowed.includes(target.split('/')[1] ?? ''));
    expect(wrong).toEqual([]);
  });

  test.each(Object.entries(layersIn))(
    'the folders of %s import only what lies below them',
    (name, layers) => {
      const folder = `packages/${name}/src/`;
      // A subfolder is a layer of its own if the table names it.
      const partOf = (path: string): string =>
        path in layers.mayImport || layers.basics.includes(path) || !path.includes('/')
          ? path
          : partOf(dirname(path));
      const wrong = sources
        .filter(({ path }) => path.startsWith(folder) && !/\/src\/(index|internal)\.ts$/.test(path))
        .flatMap((source) => {
          const from = source.path.slice(folder.length);
          const allowed = [partOf(from), ...layers.basics, ...(layers.mayImport[partOf(from)] ?? [])];
          return filesImportedBy(source)
            .map((target) => target.slice(folder.length))
            .filter((to) => !allowed.includes(partOf(to)) && !to.endsWith('base-machine.ts'))
            .map((to) => `${from} -> ${to}`);
        });
      expect(wrong.toSorted()).toEqual(layers.exceptions?.toSorted() ?? []);
    },
  );

  test.each(['omni-paxos', 'quepaxa'])('%s uses only the public API', (folder) => {
    const outside = sources
      .filter(({ path }) => path.startsWith(`packages/simulation/src/${folder}/`))
      .flatMap(({ imports }) => imports.filter((target) => !/^\.\/[\w-]+\.ts$/.test(target)));
    expect(new Set(outside)).toEqual(new Set(['@quorate/consensus', '@quorate/core']));
  });

  test('no file imports itself by way of others', () => {
    const byPath = new Map(sources.map((source) => [source.path, filesImportedBy(source)]));
    const isReachedAgain = (start: string): boolean => {
      const reached = new Set<string>();
      const queue = [...(byPath.get(start) ?? [])];
      for (let path = queue.pop(); path !== undefined; path = queue.pop()) {
        if (path === start) return true;
        if (reached.has(path)) continue;
        reached.add(path);
        queue.push(...(byPath.get(path) ?? []));
      }
      return false;
    };
    expect([...byPath.keys()].filter(isReachedAgain)).toEqual([]);
  });

  test('no file reaches into another package by a path', () => {
    const wrong = sources.flatMap(({ path, imports }) =>
      imports
        .filter((target) => target.startsWith('.'))
        .map((target) => relative(root, resolve(root, dirname(path), target)))
        .filter((target) => !target.startsWith(path.split('/').slice(0, 3).join('/')))
        .map((target) => `${path} -> ${target}`),
    );
    // Nodes load this one by its URL.
    expect(wrong.filter((one) => !one.endsWith('/sql/src/database-machine.js'))).toEqual([]);
  });

  test('a package declares every dependency that it imports', () => {
    for (const name of packages) {
      const manifest = JSON.parse(readFileSync(join(root, `packages/${name}/package.json`), 'utf8'));
      const declared = Object.keys({
        ...manifest.dependencies,
        ...manifest.peerDependencies,
        ...manifest.devDependencies,
      });
      const used = new Set(
        sources
          .filter(({ path }) => path.startsWith(`packages/${name}/`))
          .flatMap(({ imports }) => imports)
          .filter((target) => !target.startsWith('.') && !target.startsWith('node:'))
          .map((target) => target.match(/(@[\w-]+\/[\w.-]+|[\w-][\w.-]*)/)?.[0] ?? ''),
      );
      const undeclared = [...used].filter(
        (target) =>
          /^(@quorate\/|[a-z])/.test(target) && target !== `@quorate/${name}` && !declared.includes(target),
      );
      expect({ name, undeclared: undeclared.filter((target) => target !== 'tsx') }).toEqual({
        name,
        undeclared: [],
      });
    }
  });
});

test('the lock knows where the command stands, so that npm links it', () => {
  const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const manifest = JSON.parse(readFileSync(join(root, 'packages/bench/package.json'), 'utf8'));
  const [command] = Object.values(manifest.bin) as string[];
  expect(Object.values(lock.packages['packages/bench'].bin)).toEqual([command?.replace('./', '')]);
});

describe('protocols are pure', () => {
  const protocolSources = sources.filter(({ path }) =>
    protocolFolders.some((folder) => path.startsWith(folder)),
  );

  test('there are protocols to look at', () => expect(protocolSources.length).toBeGreaterThan(10));

  test('none gets a clock, chance or I/O from a package', () => {
    const wrong = protocolSources.flatMap(({ path, code }) =>
      [...code.matchAll(/^(?:import|export) (?!type )([^;']*?) from '[^.']/gm)]
        .flatMap(([, names = '']) => names.split(/[{},]/).map((name) => name.trim()))
        .filter((name) => name !== '' && !name.startsWith('type ') && !mayImportInProtocols.includes(name))
        .map((name) => `${name} in ${path}`),
    );
    expect(wrong).toEqual([]);
  });

  test.each(bannedInProtocols.map((pattern) => [String(pattern), pattern] as const))(
    'none has %s',
    (_, pattern) => {
      expect(protocolSources.filter(({ code }) => pattern.test(code)).map(({ path }) => path)).toEqual([]);
    },
  );
});

test('replicated code has no clock, randomness or I/O', () => {
  const replicated = sources.filter(({ path }) => replicatedCode.some((start) => path.startsWith(start)));
  expect(replicated.filter(({ code }) => bannedInReplicatedCode.test(code)).map(({ path }) => path)).toEqual(
    [],
  );
});

test('the clock alone uses the timers and the time of the system: a test of the app may have put fakes there', () => {
  const global =
    /(?<![.\w])(setTimeout|setInterval|setImmediate|queueMicrotask|Date\.now|performance\.now|process\.nextTick)\b/;
  const embedded = ['core', 'storage', 'consensus', 'cluster', 'sql', 'simulation', 'services', 'web'].map(
    (name) => `packages/${name}/src/`,
  );
  const wrong = sources.filter(({ path }) => embedded.some((folder) => path.startsWith(folder)));
  expect(wrong.filter(({ code }) => global.test(code)).map(({ path }) => path)).toEqual([
    'packages/core/src/async/clock.ts',
    // The first line of a thread that is to begin, where nobody has put any.
    'packages/core/src/thread/thread.ts',
    // It compares with a date that the app's library has taken from the same global.
    'packages/services/src/adapters/session.ts',
    // The client for browsers imports nothing.
    'packages/web/src/browser/calls.ts',
    'packages/web/src/browser/exchange.ts',
    'packages/web/src/browser/stores.ts',
  ]);
});

describe('files', () => {
  test('only tests that guard no data are left to the nightly run', () => {
    const all = [
      ...tests,
      ...['examples', 'test/install'].flatMap((name) => filesBelow(name, '.ts').map(read)),
    ];
    const tagged = all
      .filter(({ text }) => /(@module-tag\s|tags:.*')(nightly|long)\b/.test(text))
      .map(({ path }) => path);
    expect(tagged.filter((path) => !/^(packages\/bench|examples|test\/install)\//.test(path)).sort()).toEqual(
      [
        'packages/cli/test/console/console.threads.test.ts',
        'packages/cli/test/manual.threads.test.ts',
        'packages/cli/test/moves-of-rows.postgres.test.ts',
        'packages/cluster/test/idle.threads.test.ts',
        'packages/services/test/actors/backlogs.test.ts',
        'packages/services/test/addresses/slow-line.threads.test.ts',
        'packages/services/test/busy-leader.isolated.test.ts',
        'packages/services/test/embedding.threads.test.ts',
        'packages/services/test/jobs/deployments.threads.test.ts',
        'packages/services/test/jobs/jobs.threads.test.ts',
        'packages/services/test/rows/audit/audit.postgres.test.ts',
        'packages/services/test/rows/buffers.postgres.test.ts',
        'packages/services/test/rows/contract.postgres.test.ts',
        'packages/services/test/rows/examples.postgres.test.ts',
        'packages/services/test/rows/limits.postgres.test.ts',
        'packages/services/test/rows/views/buffers.postgres.test.ts',
        'packages/services/test/rows/views/contract.postgres.test.ts',
        'packages/services/test/rows/views/upkeep.postgres.test.ts',
        'packages/services/test/shard/ketama-run.test.ts',
        'packages/services/test/state/packed-entry.isolated.test.ts',
        'packages/services/test/watch/cost.isolated.test.ts',
        'packages/services/test/workflows/scale.threads.test.ts',
        'packages/simulation/test/duelling-odds.mocking.test.ts',
        'packages/simulation/test/own-protocol.threads.test.ts',
        'packages/simulation/test/production-modules.threads.test.ts',
        'packages/web/test/embed/inbox/audit.postgres.test.ts',
        'packages/web/test/embed/inbox/backlogs.postgres.test.ts',
      ],
    );
  });

  test('only files that guard no data rotate among the turns of CI', () => {
    const all = [...tests, ...filesBelow('test/repository', '.ts').map(read)];
    const tagged = all
      .filter(({ text }) => /^\/\/ @module-tag\srotating$/m.test(text))
      .map(({ path }) => path);
    expect(tagged.filter((path) => !path.startsWith('packages/bench/')).sort()).toEqual([
      'packages/cli/test/actors/actors.etcd.test.ts',
      'packages/cli/test/console/outages.browser.test.ts',
      'packages/cli/test/stalled-output.threads.test.ts',
      'packages/cluster/test/app-flags.threads.test.ts',
      'packages/cluster/test/large-state.threads.test.ts',
      'packages/cluster/test/memory.threads.test.ts',
      'packages/cluster/test/monitoring.threads.test.ts',
      'packages/core/test/process-end.threads.test.ts',
      'packages/core/test/start-pool.threads.test.ts',
      'packages/services/test/actors/skipped-time.isolated.test.ts',
      'packages/services/test/actors/tracing.test.ts',
      'packages/services/test/etcd/history.etcd.test.ts',
      'packages/services/test/jobs/tracing.threads.test.ts',
      'packages/services/test/replay-time.test.ts',
      'packages/services/test/rows/buffers.postgres.test.ts',
      'packages/services/test/rows/index-work.postgres.test.ts',
      'packages/services/test/rows/tables/work.postgres.test.ts',
      'packages/services/test/transactions/hot-key.test.ts',
      'packages/services/test/workflows/priorities.test.ts',
      'packages/services/test/workflows/scope-cost.isolated.test.ts',
      'packages/simulation/test/change-stall.test.ts',
      'packages/simulation/test/machines/catch-up-and-hand-over.test.ts',
      'packages/simulation/test/machines/slow-line.test.ts',
      'packages/simulation/test/machines/slow-members.test.ts',
      'packages/simulation/test/quepaxa/conformance.test.ts',
      'packages/simulation/test/thread-pool/model.test.ts',
      'packages/sql/test/removal.threads.test.ts',
      'test/repository/released-formats.test.ts',
    ]);
  });

  test('a test that replaces a module has the suffix that gives it the sources, or CI would ignore the replacement', () => {
    const replacing = /\bprepare\b.*take-out\.ts|\bvi\.(mock|doMock)\(/;
    const wrong = tests.filter(
      ({ path, code }) => /\/[\w-]+(\.isolated)?\.test\.ts$/.test(path) && replacing.test(code),
    );
    expect(wrong.map(({ path }) => path)).toEqual([]);
  });

  test('every source is reached from an entry point', () => {
    const byPath = new Map(sources.map((source) => [source.path, source]));
    const entries = packages.flatMap(entryPoints).filter((path) => byPath.has(path));
    const reached = new Set<string>();
    const queue = [...entries];
    for (let path = queue.pop(); path !== undefined; path = queue.pop()) {
      if (reached.has(path)) continue;
      reached.add(path);
      const source = byPath.get(path);
      if (source !== undefined)
        queue.push(
          ...filesImportedBy(source),
          ...source.imports.map((one) => one.replace(/^@quorate\/(\w+)\/(.*)/, 'packages/$1/src/$2.ts')),
        );
    }
    expect(
      sources.map(({ path }) => path).filter((path) => !reached.has(path) && !path.endsWith('.d.ts')),
    ).toEqual([]);
  });
});

describe('prose', () => {
  const documents = ['README.md', ...filesBelow('docs', '.md')].map(read);

  test('every citation key resolves in docs/internals/papers.md', () => {
    const papers = readFileSync(join(root, 'docs/internals/papers.md'), 'utf8');
    const [references = ''] = papers.match(/^## References\n.*?^## /ms) ?? [];
    const keys = new Set([...references.matchAll(/^\| `(\w+)` \|/gm)].map((match) => match[1] as string));
    // A block of code in a page can have an array with one class in it.
    const withoutBlocks = (text: string): string => text.replaceAll(/^```[\s\S]*?^```/gm, '');
    const cited = [...sources, ...tests, ...documents].flatMap(({ path, text }) =>
      [...withoutBlocks(text).matchAll(/\[([A-Z][A-Za-z]+)(?: (?:§|fig\.|p\.|ch\.|#)[^\]]*)?\](?!\()/g)]
        .map((match) => match[1] as string)
        .filter((key) => /^(Raft|Paxos|[A-Z][a-z]+[A-Z])/.test(key))
        .map((key) => ({ key, path })),
    );
    expect(cited.length).toBeGreaterThan(20);
    expect(cited.filter(({ key }) => !keys.has(key))).toEqual([]);
  });
});
