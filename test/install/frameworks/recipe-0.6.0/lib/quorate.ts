import { pathToFileURL } from 'node:url';
import { Cluster } from 'quorate';
import { DurableActors, Jobs } from 'quorate/services';
import user from '../actors/user.mjs';

async function start() {
  const cluster = await Cluster.start({
    stateMachines: { user: pathToFileURL('actors/user.mjs') },
    storage: { directory: process.env.DATA_DIRECTORY ?? './data' },
  });
  try {
    const jobs = await Jobs.open(cluster);
    const users = await DurableActors.open(cluster, 'user', user, { jobs });
    return { cluster, users };
  } catch (error) {
    await cluster.stop(); // releases the directory for the next attempt
    throw error;
  }
}

const shared = globalThis as { quorate?: ReturnType<typeof start> };

export function getQuorate() {
  shared.quorate ??= start().catch((error) => {
    shared.quorate = undefined; // the next request tries again
    throw error;
  });
  return shared.quorate;
}
