import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Cluster } from '@quorate/cluster';
import { expect, onTestFinished, test } from 'vitest';

const modeOf = (path: string): number => statSync(path).mode & 0o7777;

test.skipIf(process.platform === 'win32')(
  'other users can read no data, whatever the top folder allows',
  async () => {
    const folder = mkdtempSync(`${tmpdir()}/quorate-private-`);
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const data = `${folder}/parent/data`;
    for (const name of ['prepared', 'volume']) mkdirSync(`${folder}/${name}`);
    const usual = modeOf(`${folder}/prepared`);
    const start = () => Cluster.start({ nodes: 1, storage: { directory: data }, startTimeoutMs: 60_000 });
    {
      await using cluster = await start();
      for (const name of ['backup', 'prepared'])
        await cluster.backup(`${folder}/${name}`, { timeoutMs: 60_000 });
    }
    for (const name of ['restored', 'volume'])
      await Cluster.restore(`${folder}/backup`, { directory: `${folder}/${name}` });
    const modes = (...names: string[]) => new Set(names.map((name) => modeOf(`${folder}/${name}`)));
    expect(modes('parent/data', 'backup', 'restored')).toEqual(new Set([0o700]));
    expect(modes('parent', 'prepared', 'volume')).toEqual(new Set([usual]));
    const inside = ['parent/data', 'prepared', 'volume'].flatMap((top) =>
      readdirSync(`${folder}/${top}`, { recursive: true }).map((name) => `${top}/${name}`),
    );
    expect(modes(...inside)).toEqual(new Set([usual & 0o770, usual & 0o660]));

    // These are the folders of an earlier release, and one of the app.
    for (const name of ['removed', 'public']) mkdirSync(`${data}/${name}`);
    writeFileSync(`${data}/removed/superblock.json`, '');
    const paths = ['.', 'a', 'removed', 'public'].map((name) => `${data}/${name}`);
    for (const path of paths) chmodSync(path, 0o2775);
    await (await start()).stop();
    expect(paths.map((path) => modeOf(path).toString(8))).toEqual(['2775', '2770', '2770', '2775']);
  },
);
