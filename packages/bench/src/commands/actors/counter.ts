/** What every receiver does, in whichever library: it counts, so that each answer proves that all before it arrived. */

export interface Numbered {
  /** 1 for the first message to a receiver. */
  readonly sequence: number;
}

/** Answers how many messages it has had; -1 for good once one was missing, doubled or out of order. */
export function newCounter(): (message: Numbered) => number {
  let count = 0;
  return ({ sequence }) => {
    count = sequence === count + 1 ? sequence : -1;
    return count;
  };
}
