/** A disk that can be moved from one simulated node to another; the node decides how long each operation takes. */
import { type DiskOperation, MemoryFileSystem, writeDurably } from '@quorate/storage';

export class SimulatedDisk {
  readonly content: MemoryFileSystem;
  #settle: (operation: DiskOperation) => Promise<void> = () => Promise.resolve();

  constructor() {
    this.content = new MemoryFileSystem({ settle: (operation) => this.#settle(operation) });
  }

  /** @param settle resolves when the node that now has the disk lets an operation end */
  plugInto(settle: (operation: DiskOperation) => Promise<void>): void {
    this.#settle = settle;
  }

  /** A disk with the present files, all of them synced, as a snapshot of a volume has them. It takes no virtual time. */
  async copy(): Promise<SimulatedDisk> {
    const copy = new SimulatedDisk();
    for (const [path, bytes] of this.content.paths().map((one) => [one, this.content.image(one)] as const)) {
      const directory = path.slice(0, path.lastIndexOf('/'));
      await copy.content.makeDirectory(directory);
      await writeDurably(await copy.content.open(path, 'create'), [bytes], 0);
      await copy.content.syncDirectory(directory);
    }
    return copy;
  }
}
