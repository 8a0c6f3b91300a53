/**
 * Checks the keys of a history, the easy ones first.
 *
 * Some keys need no search. The others are searched in rounds, and each round allows ten times the effort of the one
 * before, so that a hard key does not delay the verdict on an easy one. Once a key is found bad, the verdict is known:
 * the other keys are then searched only briefly, for an operation that completed earlier.
 */
import { type History, NEVER } from './history.ts';
import { keySemantics, type ModelName } from './history-models.ts';
import { searchLinearization } from './linearization-search.ts';
import { operationsByKey } from './operations-by-key.ts';
import { RegisterZones } from './register-zones.ts';
import { TextZones } from './text-zones.ts';
import { observableOperations } from './unknown-outcome.ts';

const firstRoundInspections = 100_000;
const roundGrowth = 10;
/** The effort for finding an earlier operation when one that cannot be placed is known already. */
const inspectionsForEarlier = 1_000_000;
const valuesShownMax = 8;

/** An operation that cannot be placed, and why. */
export interface Stuck {
  readonly operation: number;
  readonly reason: () => string;
}

export interface JudgeLimits {
  readonly inspectionsMax: number;
  readonly searchBytesMax: number;
  /** Asked now and then; false ends the work. */
  readonly goesOn: () => boolean;
}

export class KeyJudge {
  readonly keyCount: number;
  readonly #history: History;
  readonly #model: ModelName;
  readonly #limits: JudgeLimits;
  /** The operations of each key that is not decided yet. */
  readonly #undecided: Set<Int32Array>;
  #inspectionsLeft: number;
  /** Of the keys found bad so far, the one whose operation completed first. */
  #worst: Stuck | undefined;

  constructor(history: History, model: ModelName, limits: JudgeLimits) {
    this.#history = history;
    this.#model = model;
    this.#limits = limits;
    this.#inspectionsLeft = limits.inspectionsMax;
    this.#undecided = new Set(operationsByKey(history));
    this.keyCount = this.#undecided.size;
  }

  get undecidedCount(): number {
    return this.#undecided.size;
  }

  /** An operation of the first key that is not decided. */
  get undecidedOperation(): number | undefined {
    const [operations] = this.#undecided;
    return operations?.[0];
  }

  get worst(): Stuck | undefined {
    return this.#worst;
  }

  judge(): void {
    for (const operations of this.#undecided) {
      if (!this.#limits.goesOn()) return;
      if (this.#decideByZones(operations)) this.#undecided.delete(operations);
    }
    const tooLarge = new Set<Int32Array>();
    for (let share = firstRoundInspections; this.#undecided.size > tooLarge.size; share *= roundGrowth) {
      for (const operations of this.#undecided) {
        if (tooLarge.has(operations)) continue;
        if (this.#inspectionsLeft < 0) return;
        const outcome = this.#search(operations, share);
        if (outcome === 'leave') return;
        if (outcome === 'memory') tooLarge.add(operations);
        if (outcome === 'decided') this.#undecided.delete(operations);
      }
    }
  }

  /** @returns whether that was possible */
  #decideByZones(operations: Int32Array): boolean {
    const zones = (this.#model === 'cas-register' ? RegisterZones : TextZones).of(this.#history, operations);
    const isLinearizable = zones?.isLinearizable();
    if (zones !== undefined && isLinearizable === false) {
      const operation = zones.firstUnplaceable();
      this.#found({ operation, reason: () => zones.contradiction(operation) });
    }
    return isLinearizable !== undefined;
  }

  /** @returns what it lacked, if it gave up */
  #search(all: Int32Array, share: number): 'decided' | 'inspections' | 'memory' | 'leave' {
    const history = this.#history;
    const horizon =
      this.#worst === undefined ? NEVER : (history.completedAt[this.#worst.operation] as number);
    const operations = observableOperations(this.#model, history, all).filter(
      (operation) => (history.invokedAt[operation] as number) < horizon,
    );
    const semantics = keySemantics(this.#model, history, operations);
    const inspections = Math.min(share, this.#inspectionsLeft);
    const budget = {
      inspectionsLeft: inspections,
      visitedBytesMax: this.#limits.searchBytesMax,
      goesOn: this.#limits.goesOn,
    };
    const outcome = searchLinearization({ history, semantics, operations, budget, horizon });
    this.#inspectionsLeft -= inspections - budget.inspectionsLeft;
    if (outcome.type === 'gave-up') return outcome.lacked;
    if (outcome.type === 'stuck') {
      const { operation, states } = outcome;
      this.#found({
        operation,
        reason: () => {
          const values = states.map((state) => semantics.describe(state));
          if (values.length > valuesShownMax) values.splice(valuesShownMax, Infinity, 'something else');
          return `but it could only have held ${values.join(' or ')} then`;
        },
      });
    }
    return 'decided';
  }

  #found(stuck: Stuck): void {
    const { completedAt } = this.#history;
    const known = this.#worst && (completedAt[this.#worst.operation] as number);
    if (known === undefined || (completedAt[stuck.operation] as number) < known) this.#worst = stuck;
    this.#inspectionsLeft = Math.min(this.#inspectionsLeft, inspectionsForEarlier);
  }
}
