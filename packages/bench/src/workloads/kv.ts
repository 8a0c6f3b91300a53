/** The workload `kv`: the operations of `register` as `get`, `put` and `put` with `ifRevision`. */
import type { Consistency } from '@quorate/consensus';
import { CodedError, hasCode } from '@quorate/core';
import { Kv } from '@quorate/services';
import type { DrawnOperation, RegisterCalls } from '../load/register-workload.ts';
import { countError, outcomeOfError, type Workload } from '../load/workload.ts';
import { writesAtFault } from '../outage/account.ts';
import type { WriteAudit } from '../result.ts';
import { type Evidence, type Load, unhurried, type WorkloadKind, type WorkloadSettings } from './kind.ts';
import { registerLoad } from './register-load.ts';
import { RevisionLedger } from './revision-ledger.ts';
import { servicesGroup } from './services-group.ts';
import { instantAnswers } from './stand-in.ts';

/** As much of `Kv` as the workload uses, so that a peer can take its place. */
export interface KvStore {
  get(
    key: string,
    options: { readonly timeoutMs: number; readonly consistency?: Consistency },
  ): Promise<Found>;
  /** @returns the new revision @throws CodedError `ERR_CONFLICT` */
  put(
    key: string,
    value: string,
    options: { readonly timeoutMs: number; readonly ifRevision?: number },
  ): Promise<number>;
}

type Found = { readonly value: unknown; readonly revision: number } | undefined;

export const kvKind: WorkloadKind = {
  name: 'kv',
  property: 'linearizable',
  hasHistory: true,
  async open(cluster, settings) {
    const load = await kvLoad(await Kv.open(cluster, unhurried), settings);
    return { load, group: await servicesGroup(cluster) };
  },
  onStandIn(settings) {
    const answer = instantAnswers();
    let revision = 0;
    return kvLoad({ get: () => answer(undefined), put: () => answer(++revision) }, settings);
  },
};

/** Nobody else may write to the store meanwhile. */
export async function kvLoad(store: KvStore, settings: WorkloadSettings): Promise<Load> {
  const ledger = new RevisionLedger(settings.keys, await takeRevision(store));
  const readRevisions = new Float64Array(settings.keys);
  const load = registerLoad(
    settings,
    (calls) => {
      const workload = kvWorkload(store, calls, readRevisions);
      return settings.isRecorded ? notingRevisions(workload, ledger, readRevisions) : workload;
    },
    (answer) => ((answer as Found)?.value as string | undefined) ?? null,
  );
  return {
    ...load,
    async conclude() {
      const evidence = await load.conclude();
      return evidence && withAudit(evidence, store, ledger);
    },
  };
}

interface KvOperation extends DrawnOperation {
  readonly name: string;
  /** Undefined for a read. */
  readonly value: string | undefined;
  readonly ifRevision: number | undefined;
}

const nameOf = (key: number): string => `k${key}`;

/**
 * No value of a history is written twice, so comparing the revision that was last read is comparing the value.
 * @param readRevisions by key
 */
function kvWorkload(
  store: KvStore,
  calls: RegisterCalls,
  readRevisions: Float64Array,
): Workload<KvOperation> {
  const { operations, textOf, consistency, timeoutMs, errors } = calls;
  const getOptions = { consistency, timeoutMs };
  const putOptions = { timeoutMs };
  return {
    next() {
      const drawn = operations.next();
      const { f, key } = drawn;
      const value = f === 'read' ? undefined : textOf(key, f === 'cas' ? drawn.to : drawn.value);
      return { drawn, name: nameOf(key), value, ifRevision: f === 'cas' ? readRevisions[key] : undefined };
    },
    ask({ name, value, ifRevision }) {
      if (value === undefined) return store.get(name, getOptions);
      if (ifRevision === undefined) return store.put(name, value, putOptions);
      return store.put(name, value, { timeoutMs, ifRevision }).catch(falseIfConflict);
    },
    succeeded: () => {},
    failed({ drawn }, error) {
      countError(errors, error);
      return outcomeOfError(error, drawn.f);
    },
  };
}

function falseIfConflict(error: unknown): false {
  if (hasCode(error, 'ERR_CONFLICT')) return false;
  throw error;
}

function notingRevisions(
  workload: Workload<KvOperation>,
  ledger: RevisionLedger,
  readRevisions: Float64Array,
): Workload<KvOperation> {
  return {
    ...workload,
    succeeded({ drawn: { f, key } }, answer) {
      if (f === 'read') readRevisions[key] = (answer as Found)?.revision ?? 0;
      else if (answer !== false) ledger.acknowledged(key, answer as number);
    },
    failed(operation, error) {
      const outcome = workload.failed(operation, error);
      if (outcome === 'unknown') ledger.unknown();
      return outcome;
    },
  };
}

async function withAudit(evidence: Evidence, store: KvStore, ledger: RevisionLedger): Promise<Evidence> {
  try {
    const audit = await auditAtEnd(store, ledger);
    const fault = writesAtFault(audit);
    if (fault === undefined) return { ...evidence, audit };
    // Revisions are part of the answers, so no order of the operations explains a lost or doubled write.
    return { ...evidence, audit, judge: async () => ({ verified: false, verdictNote: fault }) };
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    const verdictNote = `the store did not answer after the load: ${error.message}`;
    return { ...evidence, judge: async () => ({ verified: null, verdictNote }) };
  }
}

/** How many keys are read at once after the load. */
const finalReaders = 256;

async function auditAtEnd(store: KvStore, ledger: RevisionLedger): Promise<WriteAudit> {
  const after = await takeRevision(store);
  const unread = ledger.writtenKeys();
  const read = async (): Promise<void> => {
    for (const key of unread) ledger.found(key, (await store.get(nameOf(key), unhurried))?.revision ?? 0);
  };
  await Promise.all(Array.from({ length: finalReaders }, read));
  return ledger.audit(after);
}

function takeRevision(store: KvStore): Promise<number> {
  return store.put('marker', '', unhurried);
}
