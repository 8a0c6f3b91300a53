/**
 * Wraps the state machine whose URL is in the parameter `module` of this module's URL. The wrapper keeps a ledger of the
 * commands beside the app's state, and reports both at the end of a run.
 */
import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import { defineStateMachine, type StateMachine, type WakeContext } from '@quorate/consensus';
import { createMachine } from '@quorate/consensus/state/app-machine';
import { decodeSavedValue, encodeSavedValue } from '@quorate/consensus/state/saved-value';
import { SnapshotChunks } from '@quorate/consensus/state/snapshot-chunks';
import { fixed, isSnapshotBytes, joined, readBy, takeSnapshotOf } from '@quorate/consensus/state/state-bytes';
import { asStateMachineDefinition } from '@quorate/consensus/state-machine';
import { messageOf } from '@quorate/core';
import { loadNestedModule } from '@quorate/core/internal';
import { type CommandLedger, emptyLedger, recordApplied } from './command-ledger.ts';

/** After `seal`, no late command or deadline changes the state, so the replicas can be read one after another. */
export type AuditedCommand = readonly [index: number, command: unknown, padding?: Uint8Array] | 'seal';

/** One of the app's own queries, or `null` to ask for the report. */
export type AuditedQuery = readonly [query: unknown] | null;

/** A hash of the app's state and what it was computed from, or the reason why there is none. */
export interface Fingerprint {
  readonly source: 'digest' | 'value' | 'stream' | 'error';
  readonly text: string;
}

export interface ReplicaReport {
  readonly ledger: CommandLedger;
  readonly fingerprint: Fingerprint;
}

interface AuditState {
  readonly ledger: CommandLedger;
  seal?: { readonly digest: unknown };
}

const module = new URL(import.meta.url).searchParams.get('module') ?? '';
const definition = asStateMachineDefinition((await loadNestedModule(module))['default'], module);

/** The report is `null` until the replica is sealed and has computed its fingerprint. */
export default defineStateMachine<AuditedCommand, AuditedQuery, unknown, unknown>({ version: 1 }, () => {
  const app = createMachine(definition);
  let state: AuditState = { ledger: emptyLedger() };
  let isHashing = false;
  let fingerprint: Fingerprint | undefined;
  return {
    // This passes on the hooks that Quorate's own state machines keep under symbols.
    ...Object.fromEntries(Object.getOwnPropertySymbols(app).map((key) => [key, Reflect.get(app, key)])),
    ...(app.digest && { digest: app.digest.bind(app) }),
    ...(app.wakeAtMs && {
      wakeAtMs: () => (state.seal ? undefined : app.wakeAtMs?.()),
      wake: (context: WakeContext) => app.wake?.(context),
    }),
    ...(app.addsData && {
      addsData: (command: AuditedCommand) => command !== 'seal' && Boolean(app.addsData?.(command[1])),
    }),
    apply(command, context) {
      if (command === 'seal') state.seal ??= { digest: structuredClone(app.digest?.()) };
      if (command === 'seal' || state.seal) return null;
      recordApplied(state.ledger, command[0]);
      return app.apply(command[1], context);
    },
    query(query) {
      if (query !== null) return app.query(query[0]);
      if (state.seal && !isHashing) {
        isHashing = true;
        void fingerprintOf(app, state.seal.digest).then((done) => (fingerprint = done));
      }
      return fingerprint === undefined
        ? null
        : ({ ledger: state.ledger, fingerprint } satisfies ReplicaReport);
    },
    // The snapshot keeps the form that the app gave it, because a replica treats each form differently.
    snapshot() {
      const saved = app.snapshot();
      if (saved === null || saved === undefined) return saved;
      if (!isSnapshotBytes(saved)) return [state, saved];
      const body = takeSnapshotOf({ snapshot: () => saved }, () => true);
      const bytes = joined(encodeSavedValue(state), body);
      return body.isFixed ? fixed(bytes) : bytes;
    },
    async restore(saved) {
      if (saved === null) return app.restore(null);
      if (Array.isArray(saved)) {
        state = saved[0];
        return app.restore(saved[1]);
      }
      const chunks = new SnapshotChunks(saved as AsyncIterable<Uint8Array>);
      const headerBytes = Buffer.from(await chunks.take(4)).readUInt32BE();
      state = decodeSavedValue(await chunks.take(headerBytes)) as AuditState;
      await readBy((bytes) => app.restore(bytes), chunks.rest());
    },
  };
});

async function fingerprintOf(
  app: StateMachine<unknown, unknown, unknown, unknown>,
  digest: unknown,
): Promise<Fingerprint> {
  if (digest !== undefined) return { source: 'digest', text: hashOf(digest) };
  try {
    const snapshot = takeSnapshotOf(app, () => true);
    if (snapshot.asBytes) {
      const hash = createHash('sha256');
      for await (const chunk of snapshot) hash.update(chunk);
      return { source: 'stream', text: hash.digest('hex') };
    }
    const value = decodeSavedValue(await new SnapshotChunks(snapshot).all());
    if (value === null) return { source: 'error', text: 'snapshot() returned null' };
    return { source: 'value', text: hashOf(value) };
  } catch (error) {
    return { source: 'error', text: messageOf(error) };
  }
}

/** Keys are sorted, because a replica that was restored from a snapshot may have them in another order. */
function hashOf(value: unknown): string {
  const whole = { depth: null, maxArrayLength: null, maxStringLength: null, customInspect: false };
  return createHash('sha256')
    .update(inspect(value, { ...whole, sorted: true, compact: true }))
    .digest('hex');
}
