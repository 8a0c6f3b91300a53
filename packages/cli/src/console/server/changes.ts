/** The actions that `--write` allows. */
import type { Cluster } from '@quorate/cluster';
import { optionInvalid } from '@quorate/core';
import { Jobs, Kv } from '@quorate/services';
import { findRunningActors } from '@quorate/services/internal';
import { droppedText } from '../../data/actor-text.ts';
import { openKeys } from '../../data/data-command.ts';
import { changeJob } from '../../data/jobs.ts';
import { changeRun, type RunChange } from '../../data/run-changes.ts';
import { parseValue } from '../../data/typed-json.ts';
import { transferRepeatedly } from '../../repeated-transfer.ts';

/** By name. Each resolves with a sentence on its outcome. */
export type Actions = Readonly<Record<string, (target: string, value: string) => Promise<string>>>;

export function changesOf(cluster: Cluster): Actions {
  const limits = { timeoutMs: 10_000, signal: cluster.stopped };
  const ofJob = (name: 'retry' | 'cancel' | 'remove') => async (id: string) => {
    await using jobs = await Jobs.open(cluster, { ...limits, work: [] });
    return await changeJob(jobs, name, id, limits);
  };
  return {
    async put(key, json) {
      const value = parseValue(json, '; a string needs quotes');
      await using kv = await Kv.open(cluster, limits);
      return `Key ${key} has revision ${await kv.put(key, value, limits)}.`;
    },
    async delete(key) {
      await using kv = await openKeys(cluster, limits);
      return (await kv.delete(key, limits)) ? `Key ${key} is deleted.` : `There is no key ${key}.`;
    },
    retry: ofJob('retry'),
    cancel: ofJob('cancel'),
    remove: ofJob('remove'),
    async drop(name, number) {
      if (!/^[1-9]\d{0,15}$/.test(number)) throw optionInvalid('value', number, 'the number of a message');
      const inspector = await (await findRunningActors(cluster, limits)).inspect(name);
      return droppedText(inspector.name, await inspector.drop(Number(number)));
    },
    async transfer(node) {
      await transferRepeatedly(cluster, node, limits);
      return `Node ${node} has taken over the default group.`;
    },
  };
}

/** @param config the path of the configuration file, which is read only on a store */
export function runChangesOf(cluster: Cluster, config: string): Actions {
  const limits = { timeoutMs: 10_000, signal: cluster.stopped };
  const ofRun = (change: RunChange) => async (name: string, id: string) =>
    (await changeRun({ cluster, config, name, id }, change, limits)).text;
  return {
    'retry-run': ofRun({ kind: 'retry' }),
    'force-run': ofRun({ kind: 'retry', force: true }),
    'skip-undo': ofRun({ kind: 'skip-undo' }),
    'cancel-run': ofRun({ kind: 'cancel' }),
    'remove-run': ofRun({ kind: 'remove' }),
  };
}
