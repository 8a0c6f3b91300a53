/** The cluster and its rooms. An app with a bundler exports the result of `embed` instead. */
import { Cluster } from 'quorate';
import { DurableActors } from 'quorate/services';
import room from './room.ts';

export const cluster = await Cluster.start({
  stateMachines: { room: new URL('./room.js', import.meta.url) },
  storage: { directory: process.argv[2] ?? './http-data' },
});
export const quorate = { actors: { room: await DurableActors.open(cluster, 'room', room) } };
