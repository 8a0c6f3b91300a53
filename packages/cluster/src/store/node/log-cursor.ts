/** How far an instance has read a log. A watch may lose and repeat events, so everything that it reports is checked here. */
import type { Mark, Place } from '../format/values.ts';

export class LogCursor {
  /** Undefined until the log has been read for the first time. */
  last: Place | undefined;

  get count(): number {
    return this.last?.count ?? 0;
  }

  /** @param count the version of `head` that was written together with the record */
  judgeRecord(count: number): 'known' | 'next' | 'gap' {
    if (count <= this.count) return 'known';
    return count === this.count + 1 ? 'next' : 'gap';
  }

  /** A mark can be checked only against a state that has its record. */
  covers({ count }: Mark): boolean {
    return count <= this.count;
  }
}
