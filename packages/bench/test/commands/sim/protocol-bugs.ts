/** Classic mistakes in consensus protocols, each as one edit of a correct protocol's source. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type PluginBuild } from 'esbuild';
import { expect } from 'vitest';
import { root } from '../../../../../build/workspace.js';
import { temporaryDirectory } from '../../start-bench.ts';

const omniPaxos = "protocol from './packages/simulation/src/omni-paxos/omni-paxos.ts'";
const template = "protocol from './examples/third-protocol/protocol.ts'";
const raft = "{ raft as protocol } from './packages/consensus/src/protocols/raft/raft.ts'";

type Bug = readonly [imported: string, file: string, right: string, wrong: string];

export const protocolBugs = {
  'promise-before-disk': [
    omniPaxos,
    'prepare-phase.ts',
    'persist(log, { thenSend: [{ to: from, message }] }, effects);',
    "effects.push({ type: 'send', to: from, message });",
  ],
  'longest-log-wins': [omniPaxos, 'log.ts', 'one.acceptedIn - other.acceptedIn || ', ''],
  'accepts-old-ballot': [
    omniPaxos,
    'omni-paxos.ts',
    'if (ballot < log.promised)',
    "if (ballot < log.promised && message.type === 'prepare')",
  ],
  'round-not-stored': [omniPaxos, 'log.ts', 'BigInt(acceptedIn)', '0n'],
  'read-before-catch-up': [omniPaxos, 'accept-phase.ts', 'if (log.decided >= leader.adopted.last)', ''],
  'old-promise-counted': [omniPaxos, 'prepare-phase.ts', ' || message.ballot !== log.promised', ''],
  'vote-before-disk': [
    template,
    'election.ts',
    "persist(state, { thenSend: [{ to: ownerOf(state, reign), message: { type: 'vote', reign } }] }, effects);",
    "effects.push({ type: 'send', to: ownerOf(state, reign), message: { type: 'vote', reign } });",
  ],
  'figure-8': [raft, 'commit-rule.ts', 'log.termAt(heldByMajority) === view.currentTerm', 'true'],
} satisfies Record<string, Bug>;

export type ProtocolBug = keyof typeof protocolBugs;

/** @returns the path of a module whose protocol has the bug, and is named after it */
export async function plant(name: ProtocolBug): Promise<string> {
  const [imported, file, right, wrong] = protocolBugs[name];
  const setup = ({ onLoad, onResolve }: PluginBuild): void => {
    onResolve({ filter: /^@?quorate/ }, ({ path }) => {
      const built = createRequire(join(root, 'package.json')).resolve(path);
      return { path: pathToFileURL(built).href, external: true };
    });
    onLoad({ filter: new RegExp(`${file}$`) }, ({ path }) => {
      const parts = readFileSync(path, 'utf8').split(right);
      expect(parts.length - 1, `occurrences of "${right}" in ${file}`).toBe(1);
      return { contents: parts.join(wrong), loader: 'ts' };
    });
  };
  const outfile = join(temporaryDirectory(), 'bug.mjs');
  const contents = `import ${imported}; export default { ...protocol, name: '${name}' };`;
  await build({
    stdin: { contents, resolveDir: root },
    outfile,
    bundle: true,
    format: 'esm',
    plugins: [{ name, setup }],
  });
  return outfile;
}
