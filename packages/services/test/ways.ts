/** The ways to run that use directories. Each gives the options of its processes. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { freeAddresses } from '../../../examples/machines/members.ts';
import type { Deploy } from './auctions/closing-auctions.ts';

export const ways: Record<string, Deploy> = {
  async 'in one process'(directory, backup) {
    if (backup !== undefined) await Cluster.restore(backup, { directory });
    return [{ nodes: 3, storage: { directory } }];
  },

  async 'in a shared directory'(directory, backup) {
    if (backup !== undefined) await Cluster.restore(backup, { directory });
    const options = { nodes: 3, storage: { directory, shared: true } };
    return [options, options];
  },

  async 'on three members'(directory, backup) {
    if (backup !== undefined) {
      await Cluster.restore(backup, { directory: `${directory}-whole` });
      await Cluster.split(`${directory}-whole`, directory);
    }
    const nodes = await freeAddresses(['a', 'b', 'c']);
    const secret = `quorate-secret-${randomBytes(32).toString('base64url')}`;
    return Object.keys(nodes).map((here) => ({
      nodes,
      here,
      secret,
      storage: { directory: join(directory, here) },
    }));
  },
};
