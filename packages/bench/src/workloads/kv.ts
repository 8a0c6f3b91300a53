/** The workload `kv`: the operations of `register` as `get`, `put` and `put` with `ifRevision`. */
import type { Consistency } from '@quorate/consensus';
import { hasCode } from '@quorate/core';
import type { DrawnOperation, RegisterCalls } from '../measurement/load/register-workload.ts';
import { countError, outcomeOfError, type Workload } from '../measurement/load/workload.ts';
import type { WriteAudit } from '../measurement/result.ts';
import { type Load, unhurried, type WorkloadKind, type WorkloadSettings } from './kind.ts';
import { registerLoad } from './register-load.ts';
import { RevisionLedger } from './revision-ledger.ts';
import { instantAnswers } from './stand-in.ts';
import { openStore } from './store.ts';
import { afterFinalReads, callForEach } from './whole-store.ts';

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
  /** Needed if the settings have several shards. */
  shardOf?(key: string): number;
}

type Found = { readonly value: unknown; readonly revision: number } | undefined;

export const kvKind: WorkloadKind = {
  name: 'kv',
  property: 'linearizable',
  hasHistory: true,
  layout: {},
  async open(cluster, settings) {
    const { kv, group } = await openStore(cluster, settings, keyName(0));
    return { group, load: await kvLoad(kv, settings) };
  },
  onStandIn(settings) {
    const answer = instantAnswers();
    let revision = 0;
    return kvLoad(
      { get: () => answer(undefined), put: () => answer(++revision) },
      { ...settings, shards: 1 },
    );
  },
};

/** With other writers, a revision that the load did not hear of proves nothing, so only lost writes are audited. */
export async function kvLoad(
  store: KvStore,
  settings: WorkloadSettings,
  { hasOtherWriters = false } = {},
): Promise<Load> {
  const { keys, shards = 1 } = settings;
  const shardOf = (name: string): number => store.shardOf?.(name) ?? 0;
  const markers = markerKeys(shards, shardOf);
  const ledger = new RevisionLedger(keys, await takeRevisions(store, markers), (key) =>
    shardOf(keyName(key)),
  );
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
      // Revisions are part of the answers, so no order of the operations explains a lost or doubled write.
      return (
        evidence &&
        afterFinalReads(evidence, async () => {
          const audit = await auditAtEnd(store, ledger, markers);
          if (!hasOtherWriters) return audit;
          return audit.lost > 0 ? { ...audit, doubled: 0 } : undefined;
        })
      );
    },
  };
}

interface KvOperation extends DrawnOperation {
  readonly name: string;
  /** Undefined for a read. */
  readonly value: string | undefined;
  readonly ifRevision: number | undefined;
}

export const keyName = (key: number): string => `k${key}`;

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
      return { drawn, name: keyName(key), value, ifRevision: f === 'cas' ? readRevisions[key] : undefined };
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
      if (outcome === 'unknown') ledger.unknown(operation.drawn.key);
      return outcome;
    },
  };
}

async function auditAtEnd(
  store: KvStore,
  ledger: RevisionLedger,
  markers: readonly string[],
): Promise<WriteAudit> {
  const after = await takeRevisions(store, markers);
  await callForEach(ledger.writtenKeys(), async (key) =>
    ledger.found(key, (await store.get(keyName(key), unhurried))?.revision ?? 0),
  );
  return ledger.audit(after);
}

/** A key in each shard, by shard. */
function markerKeys(shards: number, shardOf: (key: string) => number): string[] {
  const markers = new Map<number, string>();
  for (let at = 0; markers.size < shards; at++) markers.set(shardOf(`marker${at}`), `marker${at}`);
  return Array.from({ length: shards }, (_, shard) => markers.get(shard) as string);
}

function takeRevisions(store: KvStore, markers: readonly string[]): Promise<number[]> {
  return Promise.all(markers.map((marker) => store.put(marker, '', unhurried)));
}
