/** One process of a `World`, in which a test starts all its clusters, as it does in a real process. */
import { posix } from 'node:path';
import { processServices } from '@quorate/cluster/groups/service-registry';
import type { Platform } from '@quorate/cluster/platform/platform';
import type { SimulatedDisk, World } from '@quorate/simulation/internal';
import { writeDurably } from '@quorate/storage/internal';
import { realTestPlatform } from './real-platform.ts';
import type { TestFiles, TestPlatform } from './test-platform.ts';

export function platformIn(world: World): TestPlatform {
  const machine = world.machine('127.0.0.1');
  const app = machine.spawn();
  // Its clusters get the services that the test has imported or registered.
  const system = Object.assign(app.platform, { services: processServices });
  let port = 10_000;
  return {
    isSimulated: true,
    system,
    files: filesOn(machine.disk, system),
    on: (options) => app.on(options),
    spareAddress: async () => `${machine.name}:${port++}`,
  };
}

function filesOn(disk: SimulatedDisk, { fileSystem, removeTree }: Platform): TestFiles {
  let directories = 0;
  return {
    newDirectory() {
      const directory = `/simulated/${++directories}`;
      void fileSystem.makeDirectory(directory);
      return directory;
    },
    list: fileSystem.list,
    below: (folder) => disk.content.paths().filter((path) => path.startsWith(`${folder}/`)),
    read: (path) => Buffer.from(disk.content.image(path)),
    async write(path, content) {
      await fileSystem.makeDirectory(posix.dirname(path));
      await fileSystem.remove(path);
      await writeDurably(await fileSystem.open(path, 'create'), [Buffer.from(content)], 0);
    },
    rename: fileSystem.rename,
    copyFolder: (from, to) => disk.copyFolder(from, disk, to),
    async copyStored(from, to) {
      const { below, read } = realTestPlatform.files;
      for (const path of below(from)) await this.write(to + path.slice(from.length), read(path));
    },
    remove: removeTree,
  };
}
