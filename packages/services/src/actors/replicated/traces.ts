/**
 * The traces of waiting messages or jobs, by their numbers. They are not replicated state: no snapshot, digest, limit or
 * result of a command may depend on them.
 */
import { SortedMap } from '@quorate/consensus';
import { isTrace } from '../../format/carried-trace.ts';
import type { RowTraces } from '../message.ts';

export const tracesMax = 20_000;

export class Traces {
  #byNumber: SortedMap<number, string> | undefined;

  get(number: number): string | undefined {
    return this.#byNumber?.get(number);
  }

  /** At the limit, the oldest trace is forgotten. */
  set(number: number, trace: unknown): void {
    if (trace === undefined || !isTrace(trace)) return;
    this.#byNumber ??= new SortedMap();
    this.#byNumber.set(number, trace);
    if (this.#byNumber.size > tracesMax) this.delete(this.#byNumber.first()?.[0] as number);
  }

  delete(number: number): void {
    this.#byNumber?.delete(number);
  }

  /** For the conversion into pages, which a new group can meet during its first calls. */
  takeOver(source: Traces): void {
    this.#byNumber = source.#byNumber;
  }

  /** The trailing field for a page, or none if none of its rows has a trace. */
  fieldFor(rows: readonly (readonly [number: number, row: unknown])[]): [] | [traces: RowTraces] {
    const traces = this.#byNumber && rows.map(([number]) => this.get(number) ?? null);
    return traces?.some(Boolean) ? [traces] : [];
  }
}
