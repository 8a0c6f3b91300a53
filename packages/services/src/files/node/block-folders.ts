/** Makes the folders of the blocks, so that they and those above them survive a power failure. */
import type { ServiceContext } from '@quorate/cluster/groups/service-actor';
import { Semaphore } from '@quorate/core/internal';
import { parentOf } from '../../state/path.ts';

/** One for all lanes, because a call of any of them may make the folders above. */
export class BlockFolders {
  readonly #turns = new Semaphore(1);
  readonly #fileSystem: ServiceContext['fileSystem'];
  readonly #directory: string;
  /** Whether every folder that exists survives a power failure, with those above it. */
  #areDurable = false;

  constructor(fileSystem: ServiceContext['fileSystem'], directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
  }

  /** `makeDirectory` does not sync a folder that exists, which an earlier incarnation or a failed call may have created. */
  makeDurable(folder: string, { wasRemoved = false } = {}): Promise<void> {
    return this.#turns.run(async () => {
      const services = parentOf(this.#directory);
      const unsynced = this.#areDurable && !wasRemoved ? [] : [this.#directory, services, parentOf(services)];
      this.#areDurable = false;
      await this.#fileSystem.makeDirectory(folder);
      for (const parent of unsynced) await this.#fileSystem.syncDirectory(parent);
      this.#areDurable = true;
    });
  }
}
