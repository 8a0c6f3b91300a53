/** A worker that was frozen can send the `begin` of a job long after that has ended. Here it arrives in each direct turn. */
import type { WorkloadCluster } from '@quorate/simulation';
import { expect } from 'vitest';
import type { RunActors } from '../../../src/workflows/run-reader.ts';
import { patient } from '../contract.ts';
import { type Begin, together, wrap } from './actor-methods.ts';

export function sendLateBegins(cluster: WorkloadCluster, actors: RunActors): Disposable {
  const latest = new Map<string, Begin>();
  const noting = wrap('begin', (begin) => (run, ...given) => {
    latest.set(run.id, structuredClone(given));
    return begin(run, ...given);
  });
  const sending = wrap('take', (take) => (run, ...given) => {
    const [answer, taken] = take(run, ...given);
    const late = taken && latest.get(run.id);
    const { id } = run;
    const send = (begin: Begin) => actors.at(id, patient).begin(...begin);
    const ofOutage = (error: unknown) => expect(error).toHaveProperty('code');
    if (late) void cluster.sleep(0.1).then(() => send(late).catch(ofOutage));
    return [answer, taken];
  });
  return together(noting, sending);
}
