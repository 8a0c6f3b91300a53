/**
 * Documents do not rot: what they name exists. Files, functions, members, tests, error codes, links, and the programs
 * and command lines that a reader would copy.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { checkCommand } from '../../packages/bench/src/commands/check/command.ts';
import { failoverCommand } from '../../packages/bench/src/commands/failover/command.ts';
import { groupsCommand } from '../../packages/bench/src/commands/groups/command.ts';
import { limitCommand } from '../../packages/bench/src/commands/limit/command.ts';
import { newProtocolCommand } from '../../packages/bench/src/commands/new-protocol/command.ts';
import { peersCommand } from '../../packages/bench/src/commands/peers/command.ts';
import { runCommand } from '../../packages/bench/src/commands/run/command.ts';
import { simCommand } from '../../packages/bench/src/commands/sim/command.ts';
import { studyCommand } from '../../packages/bench/src/commands/study/command.ts';
import { swapCommand } from '../../packages/bench/src/commands/swap/command.ts';
import { frameworkPages, pageFiles } from '../install/page-files.ts';
import { protocolFolders } from './layers.ts';
import { shellBlocks } from './shell-blocks.ts';

const root = resolve(import.meta.dirname, '../..');

/** All files and folders of the project, without what npm and the compiler put there. */
const paths = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
  (path) => !/(^|\/)(node_modules|dist|\.git|\.turbo)(\/|$)/.test(path),
);
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
/** The API reference is generated, and `.ci/run` checks that it is current. */
const documents = paths.filter((path) => path.endsWith('.md') && !/\/test\/|^docs\/api\//.test(path));

/** The paths that end in `name`, as a reader would look for it; one that stands in the root is meant exactly. */
function found(name: string): string[] {
  const exact = paths.filter((path) => path === name);
  return exact.length > 0 ? exact : paths.filter((path) => path.endsWith(`/${name}`));
}

/** What stands between backticks, outside of blocks of code. */
function spans(text: string): string[] {
  const prose = text.replaceAll(/^```[\s\S]*?^```/gm, '');
  return [...prose.matchAll(/`([^`\n]+)`/g)].map((match) => match[1] as string);
}

/** The lines of shell in blocks of code, and the commands that stand in the prose. */
function commands(text: string): string[] {
  const blocks = [...text.matchAll(/^ *```sh\n([\s\S]*?)^ *```/gm)].flatMap((match) =>
    (match[1] as string).split('\n'),
  );
  return [...blocks, ...spans(text)].map((line) => line.replace(/ #.*$/, '').trim());
}

function declares(source: string, name: string): boolean {
  const escaped = name.replaceAll(/[$]/g, '\\$&');
  const declaration = new RegExp(
    `(?:function\\*?|class|const|interface|type) ${escaped}\\b|^  (?:readonly |static |async |get |\\*)*${escaped}(?:<[^(]*>)?[(:]`,
    'm',
  );
  return declaration.test(source);
}

/** What is wrong in any of the documents, each with where it stands. */
function inAll(wrongIn: (text: string, path: string) => readonly string[]): string[] {
  return documents.flatMap((path) => wrongIn(read(path), path).map((what) => `${path}: ${what}`));
}

/** How headings are named in links. */
function anchors(text: string): string[] {
  return [...text.matchAll(/^#+ (.*)$/gm)].map((match) =>
    (match[1] as string)
      .toLowerCase()
      .replaceAll(/[^\w\- ]/g, '')
      .replaceAll(' ', '-'),
  );
}

/** Line breaks and indentation are the document's own. */
const withoutLayout = (code: string): string => code.replaceAll(/\s+/g, ' ').trim();

test('every block of TypeScript is run: it stands, part by part, in one example or test', () => {
  const programs = paths.filter((path) => /^(examples\/.*|packages\/\w+\/test\/.*)\.ts$/.test(path));
  const run = programs.map((path) => withoutLayout(read(path)));
  const blocksOf = (text: string): string[] =>
    [...text.matchAll(/^ *```ts\n([\s\S]*?)^ *```/gm)].map((match) => match[1] as string);
  expect(documents.flatMap((path) => blocksOf(read(path))).length).toBeGreaterThan(5);
  const notRun = inAll((text, path) =>
    (frameworkPages.includes(path) ? [] : blocksOf(text)).filter((block) => {
      const parts = block.split(/\n\s*\n/).map(withoutLayout);
      return !run.some((program) => parts.every((part) => program.includes(part)));
    }),
  );
  expect(notRun).toEqual([]);
});

test('every block of code that needs a framework is saved as a file and run by the install test', () => {
  const tests = read('test/install/frameworks.install.test.ts') + read('test/install/frameworks/table.ts');
  const names = [...pageFiles().keys()];
  expect(names.length).toBeGreaterThan(5);
  expect(names.filter((name) => !tests.includes(`'${name}'`))).toEqual([]);
});

test("every shell block of the operator's pages is run by packages/cli/test/manual.threads.test.ts", () => {
  const source = read('packages/cli/test/manual.threads.test.ts');
  const firstLines = shellBlocks().map((block) => block.split('\n')[0]);
  // The tests of the examples run this one.
  expect(firstLines.filter((line) => !source.includes(`'${line}'`))).toEqual(['npm run example:machines']);
});

test('every link leads somewhere', () => {
  const dead = inAll((text, path) => {
    const targets = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1] as string);
    return targets.filter((target) => {
      if (/^https?:/.test(target)) return false;
      const [file = '', anchor] = target.split('#');
      const at = file === '' ? path : join(dirname(path), file);
      if (!paths.includes(at.replace(/\/$/, ''))) return true;
      return anchor !== undefined && !anchors(read(at)).includes(anchor);
    });
  });
  expect(dead).toEqual([]);
});

test('every page of the manual is in the index of a book', () => {
  const indexes = ['docs/README.md', 'docs/consensus/README.md', 'docs/internals/README.md'];
  const listed = indexes.flatMap((index) =>
    Array.from(read(index).matchAll(/\]\(([^)#]+)\)/g), ([, file = '']) => join(dirname(index), file)),
  );
  const pages = documents.filter((path) => /^docs\/\w+\/[\w-]+\.md$/.test(path));
  expect(pages.length).toBeGreaterThan(50);
  expect(pages.filter((page) => !listed.includes(page))).toEqual([]);
});

test('every file and folder that is named exists', () => {
  const missing = inAll((text) =>
    spans(text)
      .filter((span) => /^[\w@][\w@./-]*(\.(ts|md)|\/)$/.test(span))
      .filter((name) => found(name.replace(/\/$/, '')).length === 0),
  );
  expect(missing).toEqual([]);
});

test('every member of a class that is named exists', () => {
  const sources = paths.filter((file) => /^packages\/\w+\/src\/.*\.ts$/.test(file)).map(read);
  const missing = inAll((text) =>
    spans(text)
      .filter((span) => /^[A-Z]\w+\.#?[a-z]\w+$/.test(span) && !/\.(md|ts)$/.test(span))
      .filter((span) => {
        const [type = '', member = ''] = span.split('.');
        return !sources.some((source) => declares(source, type) && declares(source, member));
      }),
  );
  expect(missing).toEqual([]);
});

test('every error code that is named exists', () => {
  const codes = read('packages/core/src/errors/coded-error.ts');
  const missing = inAll((text) =>
    [...text.matchAll(/\bERR_(?!PNPM_)[A-Z_]+\b/g)]
      .map(([code]) => code)
      .filter((code) => !codes.includes(`  ${code}: `)),
  );
  expect(missing).toEqual([]);
});

test('every error code has a row that says what to do', () => {
  const codes = [...read('packages/core/src/errors/coded-error.ts').matchAll(/^ {2}(ERR_\w+):/gm)];
  expect(codes.length).toBeGreaterThan(30);
  const page = read('docs/reference/errors.md');
  const hasRow = (code: string): boolean => new RegExp(`^\\| \`${code}\` \\| .+ \\| .+ \\|$`, 'm').test(page);
  expect(codes.map(([, code = '']) => code).filter((code) => !hasRow(code))).toEqual([]);
});

/** Each metric is declared by its name, perhaps its type or field, and then its help, in a file that formats metrics. */
function metrics(): string[] {
  const declaration = /'(?!gauge')([a-z_]+)',\s*(?:(?:type: )?'\w+',\s*)?(?:help\b|'[A-Z][^']*\.')/g;
  return paths
    .filter((path) => /^packages\/\w+\/src\/.*\.ts$/.test(path))
    .map(read)
    .filter((source) => /MetricFamily|# HELP/.test(source))
    .flatMap((source) => Array.from(source.matchAll(declaration), ([, name]) => `quorate_${name}`));
}

test('every metric has a row on the page of monitoring', () => {
  const cells = read('docs/operations/monitoring.md').match(/^\| `quorate_[^|]+/gm) ?? [];
  const listed = cells.flatMap(spans);
  expect(listed.length).toBeGreaterThan(40);
  expect(metrics().toSorted()).toEqual(listed.toSorted());
});

test('every metric that a page or an alert names exists', () => {
  const known = metrics();
  // SQL databases have tables with the same prefix, and a name that ends in `_` stands for several metrics.
  const unknownIn = (text: string): string[] =>
    (text.match(/\bquorate_(?!migration_|unfinished_import|inbox\b|views\b)[a-z_]*[a-z]\b/g) ?? []).filter(
      (name) => !known.includes(name) && !known.includes(name.replace(/_(sum|count)$/, '')),
    );
  expect([...inAll(unknownIn), ...unknownIn(read('deploy/prometheus/alerts.yaml'))]).toEqual([]);
});

test('every option of a cluster is on the page of options', () => {
  const source = ['options', 'network-options'].map((file) =>
    read(`packages/cluster/src/options/${file}.ts`),
  );
  const declared =
    source
      .join('')
      .match(/^export interface (Cluster|Network)Options [\s\S]*?^\}/gm)
      ?.join('') ?? '';
  const options = [...declared.matchAll(/^ {2}readonly (\w+)/gm)].map(([, name = '']) => name);
  expect(options.length).toBeGreaterThan(10);
  expect(options.filter((name) => !spans(read('docs/reference/options.md')).includes(name))).toEqual([]);
});

test('every command line that is given is understood', () => {
  const wrong = inAll((text) => commands(text).flatMap(misunderstood));
  expect(documents.flatMap((path) => commands(read(path))).filter(isOfBench).length).toBeGreaterThan(20);
  expect(wrong).toEqual([]);
});

const benchCommands = [
  checkCommand(),
  failoverCommand(),
  groupsCommand(),
  limitCommand(),
  newProtocolCommand(),
  peersCommand(),
  runCommand(),
  simCommand(),
  studyCommand(),
  swapCommand(),
];
const benchLine = new RegExp(
  `(?:quorate-bench |^)(${benchCommands.map((command) => command.name()).join('|')})\\b(.*)$`,
);
const isOfBench = (line: string): boolean => benchLine.test(line);

/** What a reader who copies `line` would be told. */
function misunderstood(line: string): string[] {
  const wrong: string[] = [];
  for (const word of line.split(' ').filter((part) => part.startsWith('packages/')))
    if (!paths.includes(word.replace(/[/:]$/, ''))) wrong.push(`${line}: no ${word}`);
  const [, name, rest = ''] = line.match(benchLine) ?? [];
  if (name === undefined) return wrong;
  const known = benchCommands.find((command) => command.name() === name)?.options.map(({ long }) => long);
  for (const [option] of rest.matchAll(/--[a-z-]+/g))
    if (option !== '--help' && known?.includes(option) !== true) wrong.push(`${line}: no ${option}`);
  const [, scenario = 'all'] = rest.match(/--scenario ([\w-]+)/) ?? [];
  const isScenario =
    ['all', 'list', 'NAME'].includes(scenario) || found(`scenarios/${scenario}.txt`).length > 0;
  return isScenario ? wrong : [...wrong, `${line}: no such scenario`];
}

const [rulesSection = ''] = read('docs/internals/papers.md').match(/^## Protocol rules\n.*?^## /ms) ?? [];
const rules = rulesSection
  .split('\n')
  .filter((line) => line.startsWith('| ') && !/^\| (rule|property) \|/.test(line));

/** The one source or test that a row of the rules means; both are looked for in the package of the protocols first. */
function inRules(name: string): string | undefined {
  const inLayers = (folder: string) =>
    ['', 'protocols', 'format', 'replica', 'state', 'client'].map((layer) =>
      join('packages/consensus', folder, layer, name),
    );
  const places = [
    ...inLayers('src'),
    ...inLayers('test'),
    `packages/cluster/src/${name}`,
    `packages/cluster/test/${name}`,
    name,
  ];
  return places.find((place) => paths.includes(place) && statSync(join(root, place)).isFile());
}

test('every function and test in the table of rules exists', () => {
  const wrong: string[] = [];
  for (const row of rules) {
    for (const [, names = '', path = ''] of row.matchAll(/((?:`[^`]+`, )*`[^`]+`) in `([^`]+)`/g)) {
      const file = inRules(path);
      const source = file === undefined ? '' : read(file);
      for (const name of spans(names)) if (!declares(source, name)) wrong.push(`${name} in ${path}`);
    }
    for (const [, path = '', title = ''] of row.matchAll(/`([\w./-]+\.test\.ts)`(?:: "(.*?)"(?:;| \|))?/g)) {
      const file = inRules(path);
      if (file === undefined || !read(file).includes(title)) wrong.push(`"${title}" in ${path}`);
    }
    if (!/\.test\.ts`|`sim --scenario/.test(row)) wrong.push(`no test: ${row}`);
  }
  expect(rules.length).toBeGreaterThan(50);
  expect(wrong).toEqual([]);
});

test('every function of a protocol that cites a paper stands in the table of rules', () => {
  const files = paths.filter(
    (path) => path.endsWith('.ts') && protocolFolders.some((folder) => path.startsWith(`${folder}/`)),
  );
  const citing = files.flatMap((path) =>
    [...read(path).matchAll(/\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*(?:export )?function (\w+)/g)]
      .filter((match) => /\[(Raft|Paxos|Lampson|Flexible)/.test(match[1] as string))
      .map((match) => ({ name: match[2] as string, path, folder: basename(dirname(path)) })),
  );
  expect(citing.length).toBeGreaterThan(20);
  const missing = citing.filter(({ name, path, folder }) => {
    const file = `${folder}/${basename(path)}`;
    return !rules.some((row) =>
      [...row.matchAll(/((?:`[^`]+`, )*`[^`]+`) in `([^`]+)`/g)].some(
        (match) => match[2] === file && spans(match[1] as string).includes(name),
      ),
    );
  });
  expect(missing).toEqual([]);
});

/** What a package's entries export by name, with the file that declares it; a file that passes on is followed. */
function exported(entry: string): { readonly name: string; readonly file: string }[] {
  const passedOn = [...read(entry).matchAll(/export (?:type )?(\{[^}]*\}|\*) from '([^']+)'/g)];
  return passedOn.flatMap(([, names = '', target = '']) => {
    const [other, ...path] = target.split('@quorate/')[1]?.split('/') ?? [];
    const file =
      other === undefined
        ? join(dirname(entry), target)
        : `packages/${other}/src/${path.join('/') || 'index'}.ts`;
    if (names === '*') return declaredIn(file).map((name) => ({ name, file }));
    return namesIn(names).flatMap((name) => {
      const further = exported(file).find((one) => one.name === name);
      return further ?? { name, file };
    });
  });
}

function namesIn(braces: string): string[] {
  const names = braces.replaceAll(/\/\*.*?\*\/|[{}]|\btype /g, '').split(',');
  return names.map((name) => name.trim().split(' as ')[0] as string).filter((name) => name !== '');
}

function declaredIn(file: string): string[] {
  const declarations = read(file).matchAll(
    /^export (?:async )?(?:function\*?|class|const|interface|type) (\w+)/gm,
  );
  return [...declarations].map((match) => match[1] as string);
}

test('everything that a package exports says what it is', () => {
  const entries = paths.filter((path) =>
    /^packages\/\w+\/src\/((conformance|sql|synod)\/)?index\.ts$/.test(path),
  );
  const all = entries.flatMap(exported);
  expect(all.length).toBeGreaterThan(150);
  const silent = all.filter(({ name, file }) => {
    const declaration = `export (?:async )?(?:function\\*?|class|const|interface|type) ${name}\\b`;
    return !new RegExp(`\\*/\\n(?:// biome[^\\n]*\\n)?${declaration}`).test(read(file));
  });
  expect(silent.map(({ name, file }) => `${name} in ${file}`)).toEqual([]);
});

test('the commands of the README have no comments, continuations, variables or quotes of a POSIX shell', () => {
  const blocks = [...read('README.md').matchAll(/^```sh\n(.*?)^```/gms)].map(([, block = '']) => block);
  expect(blocks.length).toBeGreaterThan(0);
  expect(blocks.filter((block) => /[#\\$';~]|^\w+=/m.test(block))).toEqual([]);
});

test("no instruction, message or template can install a stranger's package under our names", () => {
  const installing = /\b(?:npx|bunx|dlx|npm (?:exec|x))(?: (?!--no )-\S+)* quorate\S*/g;
  // With `--no`, npm takes a flag that comes before the subcommand as its own.
  const losingFlag = /\bnpx --no quorate\S* -\S+/g;
  const texts = paths.filter((path) =>
    /(\.(md|[cm]?[jt]s|json|html|ya?ml|sh|service)|Dockerfile)$/.test(path),
  );
  const wrong = texts.flatMap((path) => {
    const text = read(path);
    return [...text.matchAll(installing), ...text.matchAll(losingFlag)].map(([line]) => `${path}: ${line}`);
  });
  expect(wrong).toEqual([]);
});
