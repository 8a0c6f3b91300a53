/** The layers as data: which package may import which. Arrows go one way. */

export const mayImport: Readonly<Record<string, readonly string[]>> = {
  core: [],
  storage: ['core'],
  consensus: ['core', 'storage'],
  simulation: ['core', 'storage', 'consensus'],
  services: ['core', 'consensus'],
  cli: ['core', 'consensus'],
  bench: ['core', 'storage', 'consensus', 'simulation', 'services'],
};

/** Names under which code hides that has no name yet. */
export const bannedNames = ['utils', 'util', 'helpers', 'helper', 'common', 'misc', 'types', 'shared'];

/** A file that is longer is worth a look: it may have two jobs. No more than a hint, as sense decides and not size. */
export const fileLinesUsual = 500;

/** The same inside of the package of the protocols: what the files of a folder, or a file beside them, may import. */
export const mayImportInConsensus: Readonly<Record<string, readonly string[]>> = {
  'protocol.ts': [],
  'state-machine.ts': [],
  quorum: [],
  leadership: ['protocol.ts', 'quorum'],
  raft: ['protocol.ts', 'quorum', 'leadership'],
  'multi-paxos': ['protocol.ts', 'quorum', 'leadership'],
  synod: ['quorum'],
  learner: ['protocol.ts'],
  replica: ['protocol.ts', 'state-machine.ts', 'quorum', 'leadership', 'learner'],
  'snapshot-map.ts': ['replica'],
  'snapshot-tables.ts': ['replica'],
  'sorted-map.ts': ['snapshot-tables.ts'],
  conformance: ['protocol.ts', 'quorum', 'leadership', 'replica'],
  cluster: ['protocol.ts', 'state-machine.ts', 'quorum', 'raft', 'multi-paxos', 'replica'],
};

/** What nothing that runs inside of a protocol's `step` may use: time, chance and the outside come in as inputs. */
export const bannedInProtocols = [
  /\bawait\b/,
  /\basync\b/,
  /\bDate\b/,
  /\bMath\.random\b/,
  /\bperformance\b/,
  /\bsetTimeout\b/,
  /\bsetImmediate\b/,
  /\bprocess\./,
  /from 'node:/,
  /\b(crypto|fetch|console|globalThis|setInterval|queueMicrotask|require|import)[.(]/,
];

/** All that such code may import from a package, types aside: pure functions of `@quorate/core`. */
export const mayImportInProtocols = [
  'CodedError',
  'assertNever',
  'bytes',
  'flag',
  'integer',
  'invariant',
  'list',
  'optional',
  'schemaViolation',
  'seededRandom',
  'text',
  'tuple',
];

export const protocolFolders = [
  'packages/consensus/src/raft',
  'packages/consensus/src/multi-paxos',
  'packages/consensus/src/synod',
  'packages/consensus/src/quorum',
  'packages/consensus/src/leadership',
  'packages/consensus/src/learner',
];
