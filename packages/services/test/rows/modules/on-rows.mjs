/** With `node --import`, it removes `nodes` from the options of a program, and replaces its `storage`. */
import { Cluster } from '@quorate/cluster';

const postgres = JSON.parse(new URL(import.meta.url).searchParams.get('postgres'));
const start = Cluster.start.bind(Cluster);
Cluster.start = ({ nodes: _, ...options }) => start({ ...options, storage: { postgres } });
