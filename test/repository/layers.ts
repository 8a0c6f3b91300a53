/** The layers as data: which package may import which. Arrows go one way. */

export const mayImport: Readonly<Record<string, readonly string[]>> = {
  core: [],
  storage: ['core'],
  consensus: ['core', 'storage'],
  cluster: ['core', 'storage', 'consensus'],
  sql: ['core', 'storage', 'consensus', 'cluster'],
  services: ['core', 'storage', 'consensus', 'cluster'],
  web: ['core', 'storage', 'consensus', 'cluster', 'services'],
  simulation: ['core', 'storage', 'consensus', 'cluster'],
  cli: ['core', 'storage', 'consensus', 'cluster', 'sql', 'services', 'web', 'simulation'],
  bench: ['core', 'storage', 'consensus', 'cluster', 'sql', 'services', 'web', 'simulation', 'cli'],
};

/** The layers inside one package. */
export interface Layers {
  /** What every folder may import. These import only each other. */
  readonly basics: readonly string[];
  /** What the files of a folder, or a file beside the folders, may import as well. */
  readonly mayImport: Readonly<Record<string, readonly string[]>>;
  /** Single imports against the table, as `importer -> imported`. */
  readonly exceptions?: readonly string[];
}

/** The folders of `cluster/src`. Each imports only those before it. */
const clusterLayers = [
  'format',
  'groups',
  'platform',
  'node',
  'store',
  'options',
  'membership',
  'app',
  'monitoring',
  'maintenance',
  'hosts',
];

/** The folders of `bench/src`. Each imports only those before it. */
const benchLayers = ['platform', 'measurement', 'conditions', 'workloads', 'runner', 'output', 'commands'];

/** The folders of `bench/src/commands`, each with the other commands that it may import. */
const benchCommands: Readonly<Record<string, readonly string[]>> = {
  actors: ['peers'],
  check: [],
  compare: [],
  cost: [],
  failover: [],
  groups: [],
  inbox: ['actors', 'peers', 'postgres'],
  keys: [],
  limit: [],
  link: [],
  'new-protocol': [],
  peers: [],
  postgres: ['actors', 'peers'],
  run: [],
  sharing: ['groups'],
  sim: [],
  sql: [],
  study: ['failover'],
  swap: [],
};

const topOfCluster = ['cluster-parts.ts', 'cluster.ts', 'start.ts', 'transfer-away.ts'];
const services = ['state', 'client', 'shard', 'lease', 'watch'];

export const layersIn: Readonly<Record<string, Layers>> = {
  core: {
    basics: [
      'errors',
      'async',
      'attachments.ts',
      'brand.ts',
      'checks.ts',
      'config-text.ts',
      'duration.ts',
      'log.ts',
      'random.ts',
      'release.ts',
      'shared-copy.ts',
      'utf8.ts',
    ],
    mayImport: {
      wire: [],
      link: [],
      actor: ['wire', 'link'],
      socket: ['wire', 'link', 'actor'],
      thread: ['wire', 'link', 'actor', 'socket'],
      system: ['link', 'actor', 'thread'],
      'thread-pool': ['actor', 'thread', 'system'],
    },
  },
  storage: {
    basics: ['disk'],
    mayImport: {
      wal: [],
      stores: [],
      lock: [],
      'sealed-file.ts': [],
      'directory.ts': ['sealed-file.ts'],
      'snapshot-file.ts': ['wal'],
      'snapshot-store.ts': ['snapshot-file.ts'],
      'inspection.ts': ['wal', 'lock', 'snapshot-file.ts', 'snapshot-store.ts'],
    },
  },
  consensus: {
    basics: ['protocols/protocol.ts', 'state-machine.ts', 'by-type.ts', 'protocols/quorum'],
    mayImport: {
      'protocols/leadership': [],
      'protocols/learner': [],
      'protocols/synod': [],
      'protocols/raft': ['protocols/leadership'],
      'protocols/multi-paxos': ['protocols/leadership'],
      'algorithm.ts': ['format', 'protocols/raft', 'protocols/multi-paxos'],
      'protocols/conformance': ['protocols/leadership', 'protocols/raft', 'protocols/multi-paxos'],
      format: ['protocols/leadership'],
      handlers: [],
      'ambient.ts': ['format'],
      state: ['format', 'handlers', 'ambient.ts'],
      replica: ['format', 'handlers', 'state', 'protocols/leadership', 'protocols/learner'],
      client: ['format'],
    },
  },
  cluster: {
    basics: [],
    mayImport: {
      ...Object.fromEntries(clusterLayers.map((layer, at) => [layer, clusterLayers.slice(0, at)])),
      ...Object.fromEntries(topOfCluster.map((file) => [file, [...clusterLayers, ...topOfCluster]])),
    },
  },
  web: { basics: [], mayImport: { browser: [], embed: [], http: ['embed'] } },
  services: {
    basics: ['format', 'collections', 'tracing.ts'],
    mayImport: {
      state: [],
      'machine.ts': ['state'],
      client: ['machine.ts'],
      shard: ['state', 'client'],
      watch: ['client'],
      lease: ['client', 'shard'],
      available: ['client'],
      transactions: services,
      kv: [...services, 'transactions'],
      adapters: ['kv'],
      'definitions.ts': [
        'actors/rows/move',
        'machine.ts',
        'inspection',
        'client',
        'shard',
        'available',
        'files',
        'jobs',
        'transactions',
      ],
      lock: [...services, 'transactions'],
      names: [...services, 'lock'],
      files: [...services, 'lock'],
      jobs: [...services, 'files', 'transactions'],
      // It holds the former path of one module of `jobs/`.
      inspection: [
        'workflows',
        'state',
        'machine.ts',
        'client',
        'shard',
        'lock',
        'files',
        'jobs',
        'actors',
        'actors/caller',
        'actors/rows',
        'actors/definition.ts',
      ],
      // These files, `turns/` and `replicated/` are the base of the other parts.
      actors: ['state', 'jobs'],
      workflows: ['actors', 'actors/definition.ts', 'actors/durable-actors.ts', 'client', 'jobs', 'watch'],
      'actors/thread': ['actors', 'state'],
      'actors/proposer': ['actors', 'actors/thread', 'state'],
      'actors/delivery': ['actors', 'state', 'client', 'jobs'],
      'actors/caller': ['actors', 'client', 'watch'],
      'actors/rows': ['actors', 'actors/thread', 'actors/proposer', 'actors/caller', 'state', 'client'],
      'actors/definition.ts': [
        'actors/rows',
        'actors',
        'actors/thread',
        'actors/proposer',
        'actors/delivery',
        'jobs',
      ],
      'actors/rows/move': ['actors', 'actors/rows', 'actors/definition.ts'],
      'actors/durable-actors.ts': [
        'actors',
        'actors/definition.ts',
        'actors/caller',
        'actors/delivery',
        'client',
        'watch',
        'jobs',
      ],
    },
    // A backup has to check the blocks of files in every process that can load the state machine.
    exceptions: ['machine.ts -> files/needed-blocks.ts'],
  },
  bench: {
    basics: [],
    mayImport: {
      ...Object.fromEntries(benchLayers.map((layer, at) => [layer, benchLayers.slice(0, at)])),
      ...Object.fromEntries(
        Object.entries(benchCommands).map(([name, others]) => [
          `commands/${name}`,
          [...benchLayers, ...others.map((other) => `commands/${other}`)],
        ]),
      ),
      'cli.ts': [...benchLayers, ...Object.keys(benchCommands).map((name) => `commands/${name}`)],
    },
  },
  simulation: {
    basics: ['algorithms.ts', 'omni-paxos', 'quepaxa'],
    mayImport: {
      history: [],
      'histories.ts': ['history'],
      cluster: [],
      seeds: ['history', 'cluster'],
      workload: ['cluster'],
      actors: ['world', 'workload'],
      processes: ['cluster', 'world'],
      machines: ['cluster', 'world', 'processes'],
      scenario: ['history', 'cluster'],
      world: ['cluster'],
    },
  },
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

/** All that such code may import from a package, types aside: pure functions and data structures. */
export const mayImportInProtocols = [
  'decodeValue',
  'encodeValue',
  'CodedError',
  'NotYet',
  'SortedMap',
  'assertNever',
  'bytes',
  'flag',
  'integer',
  'invariant',
  'list',
  'majorityReached',
  'majoritySize',
  'optionInvalid',
  'optional',
  'restoreTables',
  'schemaViolation',
  'seededRandom',
  'snapshotTables',
  'text',
  'tuple',
  'wallSkewMsMax',
];

/** Replicated code that also streams snapshots, and so may await. It still has no clock and no randomness. */
export const replicatedCode = [
  'packages/consensus/src/state/',
  'packages/sql/src/sql-',
  'packages/services/src/actors/packed-state.ts',
  'packages/services/src/actors/replicated/',
  'packages/services/src/actors/turns/',
  'packages/services/src/collections/',
  'packages/services/src/format/',
  'packages/services/src/machine.ts',
];

export const bannedInReplicatedCode =
  /\b(Date|performance|Math\.random|randomUUID|randomBytes|randomInt|systemClock)\b|node:(fs|net|os)/;

export const protocolFolders = [
  'packages/consensus/src/protocols/raft',
  'packages/consensus/src/protocols/multi-paxos',
  'packages/consensus/src/protocols/synod',
  'packages/consensus/src/protocols/quorum',
  'packages/consensus/src/protocols/leadership',
  'packages/consensus/src/protocols/learner',
  'packages/simulation/src/omni-paxos',
  'packages/simulation/src/quepaxa',
  // Not a protocol, but it has to give the same results on every replica and in every release.
  'packages/services/src/state',
];
