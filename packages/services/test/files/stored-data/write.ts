/**
 * Writes files for later versions to open, after a build: `npx tsx write.ts NAME`. NAME becomes a folder beside this file.
 * `first` was written by the first version of `Files`.
 */
import { once } from 'node:events';
import { join } from 'node:path';
import { Files } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';

const [name] = process.argv.slice(2);
if (name === undefined) throw new Error('Usage: npx tsx write.ts NAME');

const storage = { directory: join(import.meta.dirname, name) };
await using cluster = await Cluster.start({ nodes: 1, storage, segmentBytes: 4_096 });
const files = await Files.open(cluster, { replicas: 1, blockBytes: 1_024, ttlMs: 3_600_000 });
await files.writeFile('/empty', '');
await files.writeFile('/folder/text', 'ab'.repeat(600));
// A reader and an upload stay open, so that their entries are stored too.
await files.writeFile('/read', 'r'.repeat(30 * 1_024));
await once(
  files.createReadStream('/read').on('error', () => undefined),
  'readable',
);
await files.rm('/read');
const upload = files.createWriteStream('/unfinished').on('error', () => undefined);
await new Promise((resolve) => upload.write('u'.repeat(5 * 1_024), resolve));
