/**
 * Decides on a node whether a block may be removed. The repairer knows the manifests of one revision; the node knows which
 * uploads have written the block, and may name it in a later manifest.
 */
import { CodedError } from '@quorate/core';
import type { OpenUploads, RoundId } from '../block-message.ts';

export class RemovalGuard {
  readonly #life: string;
  readonly #blocksByMark = new Map<number, Set<string>>();
  #token = 0;
  /** Uploads up to this mark may have written to an earlier incarnation, whose marks are forgotten. */
  #forgottenThrough: number | undefined;

  constructor(life: string) {
    this.#life = life;
  }

  mark(name: string, mark: number): void {
    this.#blocksByMark.set(mark, (this.#blocksByMark.get(mark) ?? new Set<string>()).add(name));
  }

  /** @returns the incarnation, which proves that what the round reads next is newer than the start of this actor */
  begin(token: number): string {
    this.#token = Math.max(this.#token, token);
    this.requireLatest({ token, life: this.#life });
    return this.#life;
  }

  /** @throws CodedError ERR_LEASE_EXPIRED */
  requireLatest({ token, life }: RoundId): void {
    if (token === this.#token && life === this.#life) return;
    throw new CodedError('ERR_LEASE_EXPIRED', 'a newer repair round has started, or the node has restarted', {
      token,
    });
  }

  /** Forgets the marks of uploads that have ended: the round knows their manifests, and so does each later one. */
  noteEnded({ revision, marks }: OpenUploads): void {
    this.#forgottenThrough ??= revision;
    for (const mark of this.#blocksByMark.keys())
      if (mark <= revision && !marks.includes(mark)) this.#blocksByMark.delete(mark);
  }

  mayBeNeeded(name: string, { marks }: OpenUploads): boolean {
    return this.mayHaveForgotten(marks) || [...this.#blocksByMark.values()].some((names) => names.has(name));
  }

  mayHaveForgotten(marks: readonly number[]): boolean {
    return marks.some((mark) => mark <= (this.#forgottenThrough ?? mark));
  }
}
