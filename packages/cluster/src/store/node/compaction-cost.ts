/**
 * Estimates the space that etcd needs to compact. Each record or chunk shares its page with an outdated version of `head` or
 * `saving`. To remove that, etcd copies the page, so a compaction briefly doubles what was written since the previous one.
 */

/** etcd removes 1,000 versions per commit, two for each of our writes, and the old pages last for another commit. */
const revisionsMax = 1_000;
/** A later compaction also removes records that outlived the previous one. On etcd 3.4 it took a third more; this adds a margin. */
const laterFactor = 2;

interface Sample {
  readonly revision: number;
  readonly usedBytes: number;
}

export class CompactionCost {
  #lastRevision = 0;
  #writes = 0;
  /** The writes of other instances are taken to be as large as ours. */
  #averageBytes = 0;
  /** At first, that of the first write. */
  #compactedRevision = 0;
  /** Recent measurements, oldest first. They show if others write more than we do. */
  #samples: Sample[] = [];
  #factor = 1;

  get bytes(): number {
    const oldest = this.#oldestRevision;
    const first = this.#samples.find(({ revision }) => revision >= oldest);
    const grownBytes = first === undefined ? 0 : (this.#samples.at(-1) ?? first).usedBytes - first.usedBytes;
    return this.#factor * Math.max((this.#lastRevision - oldest) * this.#averageBytes, grownBytes);
  }

  get #oldestRevision(): number {
    return Math.max(this.#compactedRevision, this.#lastRevision - revisionsMax);
  }

  wrote(bytes: number, revision: number): void {
    this.#compactedRevision ||= revision;
    this.#lastRevision = Math.max(this.#lastRevision, revision);
    this.#writes = Math.min(this.#writes, this.#lastRevision - this.#oldestRevision) + 1;
    this.#averageBytes += (bytes - this.#averageBytes) / this.#writes;
  }

  measured(sample: Sample): void {
    if (this.#writes === 0) return;
    this.#lastRevision = Math.max(this.#lastRevision, sample.revision);
    // Growth counts from the lowest point, because etcd frees space some time after a compaction.
    this.#samples = this.#samples.filter(
      ({ revision, usedBytes }) =>
        revision >= this.#oldestRevision && revision < sample.revision && usedBytes < sample.usedBytes,
    );
    this.#samples.push(sample);
  }

  /** etcd's status does not say how far it is compacted, so this searches for that revision. */
  async update(wasCompacted: (revision: number) => Promise<boolean>): Promise<void> {
    if (!(await wasCompacted(this.#oldestRevision))) return;
    this.#factor = laterFactor;
    for (let high = this.#lastRevision; this.#oldestRevision < high; ) {
      const middle = Math.floor((this.#oldestRevision + high) / 2);
      if (await wasCompacted(middle)) this.#compactedRevision = middle + 1;
      else high = middle;
    }
  }
}
