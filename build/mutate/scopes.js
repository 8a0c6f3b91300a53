/**
 * What `npm run mutate` covers. A scope lists the files to `mutate` and their `tests`, as globs below `packages/`.
 * A surviving mutant runs every test that reaches it, so the tests of a scope should take a few seconds in all.
 * `except` leaves out the tests whose file or name matches one of its patterns, and `env` sets environment variables.
 */

const ofBothProtocols = [
  'consensus/test/protocols/{conformance/conformance,conformance/claims,late-messages,leadership/spare-followers}.test.ts',
];
/** Of the conformance suite, only the cases that are named here run. */
const slowCasesOfBoth = [
  'conforms > (?!of 3 nodes|.*(designated|announcement|stranger|a mark|nothing new|no followers|page by page))',
  'under chaos',
];
const slowCasesOfMultiPaxos = [
  'fail-over after',
  'promise under random faults',
  'without waiting for a timeout',
  'liveness under',
  'under load',
  'laggard',
  'long chosen',
  'slowness.test',
  'are taken back',
  'lossy',
];

export const scopes = {
  sessions: {
    mutate: ['consensus/src/state/session-table.ts'],
    tests: ['consensus/test/state/{session-*,replicated-state}.test.ts'],
  },
  core: {
    mutate: ['core/src/actor/{actor-cell,life,stop,supervision}.ts'],
    tests: ['core/test/actor/*.test.ts', 'simulation/test/actors/*.test.ts'],
    except: ['mailbox.test', 'short-lived.test', 'large messages', 'ten thousand'],
    env: { QUORATE_ACTOR_SEEDS: '1-6' },
  },
  pool: {
    mutate: [
      'core/src/actor/{pool,overload}.ts',
      'core/src/thread-pool/{open-pool,pool-thread,watch-call,worker-set}.ts',
    ],
    tests: [
      'simulation/test/thread-pool/*.test.ts',
      'simulation/test/actors/{bad-inputs,cancellation,overload,pools-and-stops,streams}.test.ts',
    ],
    except: ['the model notices'],
    env: { QUORATE_POOL_SEEDS: '1-10' },
  },
  raft: {
    mutate: [
      'consensus/src/protocols/raft/{candidate,voter,election-restriction,role-change,step,replication,peer-down-notices}.ts',
      'consensus/src/protocols/raft/{follower,durability,snapshot-boundary,leader,progress,commit-rule,read-index,leadership-transfer}.ts',
    ],
    tests: ['consensus/test/protocols/raft/!(chaos|encoding).test.ts', ...ofBothProtocols],
    except: [
      ...slowCasesOfBoth,
      'Multi-Paxos conforms',
      'a slow follower',
      'whose pre-votes cross',
      'lacks 100 entries',
      '> liveness >',
      'most of the time',
      'under load',
    ],
  },
  'multi-paxos': {
    mutate: [
      'consensus/src/protocols/multi-paxos/{acceptor,acceptor-report,acceptor-set,promise-rule,proposer,value-adoption,phase-quorums,outbox,step,peer-down-notices}.ts',
      'consensus/src/protocols/multi-paxos/{leader,following,learner,chosen-rule,reads,read-index,round-confirmation,stability,leadership-transfer}.ts',
    ],
    tests: [
      'consensus/test/protocols/multi-paxos/!(chaos|paper-moderately|failed-ballots|message-codec).test.ts',
      ...ofBothProtocols,
    ],
    except: [...slowCasesOfBoth, 'Raft conforms', ...slowCasesOfMultiPaxos],
  },
  ballots: {
    mutate: [
      'consensus/src/protocols/multi-paxos/{ballot,hard-state,heartbeat}.ts',
      'consensus/src/protocols/raft/hard-state.ts',
    ],
    tests: [
      'consensus/test/protocols/multi-paxos/{rules,ballot-hazards,leader-lease,quiescence,scenarios,stale-evidence}.test.ts',
      'consensus/test/protocols/raft/encoding.test.ts',
    ],
    except: ['encoding.test.ts > messages', ...slowCasesOfMultiPaxos],
  },
  reads: {
    mutate: [
      'consensus/src/protocols/leadership/{leader-lease,read-confirmation}.ts',
      'consensus/src/protocols/quorum/majority.ts',
      'consensus/src/replica/reads.ts',
    ],
    tests: [
      'consensus/test/{protocols/{leadership,raft,multi-paxos},replica}/*{lease,read}*.test.ts',
      'consensus/test/protocols/quorum/*.test.ts',
    ],
    except: ['beyond the bound'],
  },
  tree: {
    mutate: ['services/src/actors/replicated/pages/{tree,tree-page}.ts'],
    tests: ['services/test/actors/pages/tree.test.ts'],
    except: ['sorted map with .* \\(2\\)', 'the keys of collections', 'the fields of a message'],
  },
  pages: {
    mutate: ['consensus/src/state/pages/pages.ts'],
    tests: ['sql/test/pages-model.test.ts'],
  },
  mail: {
    mutate: ['services/src/actors/replicated/{mail,inbox,lanes}.ts'],
    tests: ['services/test/actors/{mail,inbox,send-limits}.test.ts'],
    except: ['the command and the version'],
  },
  'sql-writers': {
    mutate: ['sql/src/transactions/{writer-queue,tickets}.ts'],
    tests: [
      'simulation/test/sql/transactions.isolated.test.ts',
      'sql/test/{commits,malformed,writer-queue}.test.ts',
    ],
    except: [
      'transactions.isolated.test.ts > (?!on etcd > a (write of version 1|lost draft)|.* fails in any way|.* a stream)',
    ],
  },
};
