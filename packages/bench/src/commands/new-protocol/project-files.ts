/** The files of a new protocol's project: the sources of `examples/third-protocol`, and what builds and runs them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { invariant } from '@quorate/core';
import type { QuoratePackage } from './quorate-package.ts';

export interface Project {
  /** The name of both the package and the protocol. */
  readonly name: string;
  /** The value of the dependency on `quorate`. */
  readonly dependency: string;
}

const compiled = './dist/protocol.js';
const beside = `--algorithm raft,multi-paxos,${compiled}`;

const scripts = {
  build: 'tsc',
  test: 'tsc && node --enable-source-maps --test-reporter=spec dist/conformance.js',
  explore: `tsc && quorate-bench sim --explore --algorithm ${compiled}`,
  sim: `tsc && quorate-bench sim ${beside} --seeds 5`,
  bench: `tsc && quorate-bench run ${beside} --duration 5s --report report.html`,
  demo: `tsc && quorate console --demo --algorithm ${compiled}`,
};

/** The commands that the README lists, and that are printed after the project is written. */
export const nextSteps = `npm install
npm test         # run the conformance suite
npm run explore  # search for a short counterexample, and draw it
npm run sim      # simulate faults, beside Raft and Multi-Paxos
npm run bench    # measure all three, and write report.html
npm run demo     # watch five nodes run it in a browser`;

export const guide = 'node_modules/quorate/docs/consensus/protocols.md';

const compilerOptions = {
  target: 'ES2022',
  lib: ['ES2023'],
  module: 'NodeNext',
  types: ['node'],
  strict: true,
  noUncheckedIndexedAccess: true,
  skipLibCheck: true,
  sourceMap: true,
  rootDir: 'src',
  outDir: 'dist',
};

/** @returns the content of each file, by its path in the project */
export function projectFiles(quorate: QuoratePackage, { name, dependency }: Project): Map<string, string> {
  const { engines, devDependencies: tools } = quorate.manifest;
  const manifest = {
    name,
    private: true,
    type: 'module',
    engines,
    scripts,
    dependencies: { quorate: dependency },
    devDependencies: { '@types/node': tools['@types/node'], typescript: tools['typescript'] },
    // msgpackr works without it, and npm warns about a script that is neither allowed nor denied.
    allowScripts: { 'msgpackr-extract': false },
  };
  return new Map([
    ['package.json', json(manifest)],
    ['tsconfig.json', json({ compilerOptions, include: ['src'] })],
    ['.gitignore', 'node_modules/\ndist/\nreport.html\n'],
    ['README.md', readme(name)],
    ...sources(join(quorate.folder, 'examples/third-protocol'), name),
  ]);
}

function sources(example: string, name: string): Map<string, string> {
  const names = readdirSync(example).filter((file) => /(?<!\.test)\.ts$/.test(file));
  const files = new Map(names.map((file) => [`src/${file}`, readFileSync(join(example, file), 'utf8')]));
  const [before, after] = files.get('src/protocol.ts')?.split("name: 'rotating-leader'") ?? [];
  invariant(after !== undefined, 'the example names its protocol');
  return files.set('src/protocol.ts', `${before}name: '${name}'${after}`);
}

function json(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

function readme(name: string): string {
  return `# ${name}

A consensus protocol for Quorate. It starts as a small, complete protocol in
which the members take turns to lead. Begin reading at \`src/protocol.ts\`.

\`\`\`sh
${nextSteps}
\`\`\`

Each script compiles first. Pass further options after \`--\`, as in
\`npm run bench -- --faults leader-kill\`.

After \`npm install\`, [the guide](${guide})
explains the files, and leads you through a first change and its measurement.
`;
}
