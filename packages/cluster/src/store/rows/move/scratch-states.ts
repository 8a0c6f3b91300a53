/** Holds the states of groups that are converted from or to rows: in scratch files, and without the app's modules. */

import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { NodeBudgets } from '@quorate/consensus/replica/node-budgets';
import type { PageScratch } from '@quorate/consensus/state/paged';
import { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { type Clock, CodedError } from '@quorate/core';
import type { CheckedPostgresOptions } from '@quorate/storage/stores/postgres-options';
import { processServices } from '../../../groups/service-registry.ts';
import { type Platform, platformOf } from '../../../platform/platform.ts';
import type { RowMover } from '../../format/moved-rows.ts';
import { GroupScratch, type ScratchDisk, scratchDiskOf } from '../../node/scratch.ts';

/** As a multiple of the cache: what may stay in memory if no scratch file can be written. */
const unsavedMax = 32;

export class ScratchStates implements Disposable {
  readonly mover: RowMover;
  readonly #budgets: NodeBudgets;
  readonly #disk: ScratchDisk | undefined;
  readonly #scratches: GroupScratch[] = [];
  #refusal: string | undefined;

  /** @param module see {@link moverModuleOf} */
  static async open(clock: Clock, options: CheckedPostgresOptions, module: string): Promise<ScratchStates> {
    const mover = (await platformOf(clock).loadModule(module))['default'] as RowMover;
    return new ScratchStates(clock, options.scratchDirectory, mover);
  }

  private constructor(clock: Clock, directory: string | false | undefined, mover: RowMover) {
    const warn = (message: string): void => {
      this.#refusal = message;
    };
    this.mover = mover;
    this.#budgets = new NodeBudgets(clock);
    this.#disk = scratchDiskOf({ clock, directory, budgets: this.#budgets, warn });
  }

  /** A blank state. Whoever changes it calls `review` of its scratch now and then. */
  create({ firstEpoch, number }: CatalogEntry): {
    readonly state: ReplicatedState;
    readonly scratch: PageScratch;
  } {
    const { machine } = this.mover;
    const { cache, pages } = this.#budgets;
    const state = new ReplicatedState(
      machine,
      { ...firstEpoch, base: 0 as LogIndex },
      undefined,
      machine.version,
      number,
    );
    const files = this.#disk && new GroupScratch(this.#disk);
    if (files !== undefined) this.#scratches.push(files);
    const scratch: PageScratch = {
      isUsable: files !== undefined,
      review: async (changed) => {
        await files?.review(changed);
        if (this.#refusal === undefined || pages.unsavedBytes <= unsavedMax * cache.bytes) return;
        throw new CodedError('ERR_DISK_FULL', `too much ${this.#refusal}`, { option: 'scratchDirectory' });
      },
    };
    state.settle({ scratch, cache });
    return { state, scratch };
  }

  /** Frees the files of the states so far. */
  [Symbol.dispose](): void {
    for (const scratch of this.#scratches.splice(0)) scratch.close();
  }
}

/** @throws CodedError ERR_MODULE_INVALID */
export function moverModuleOf({ services = processServices }: Platform): string {
  const [module] = services.all('rowMover').values();
  if (module !== undefined) return module;
  const line = "actors in rows are converted by the services: import 'quorate/services' before this call";
  throw new CodedError('ERR_MODULE_INVALID', line, {});
}
