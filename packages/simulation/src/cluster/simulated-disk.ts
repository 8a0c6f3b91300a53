/** A disk that can be moved from one simulated node to another; the node decides how long each operation takes. */
import { type DiskOperation, MemoryFileSystem } from '@quorate/storage';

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
}
