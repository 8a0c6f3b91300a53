/**
 * Who has made a call. All tabs share a cookie, so a repeated or queued call could go out as the next user. Each answer
 * has a mark of its caller, and a call belongs to that of the last request that began no later than the call.
 */

export interface Author {
  /** It is empty while no answer has had one. */
  mark: string;
  /** The number of the request whose answer had the mark, and that of the last request whose answer may replace it. */
  from: number;
  readonly upTo: number;
}

export type Authors = ReturnType<typeof authorsOf>;

export function authorsOf() {
  let requests = 0;
  const current: Author = { mark: '', from: 0, upTo: Number.POSITIVE_INFINITY };
  const authors = new Set([current]);
  return {
    /** Call it when a request begins. @returns the receiver of its mark */
    beginRequest(): (mark: string) => void {
      const from = ++requests;
      return (mark) => {
        for (const one of authors)
          if (!one.mark || (from > one.from && from <= one.upTo)) Object.assign(one, { mark, from });
      };
    },
    /** @param isNext whether the next request is the call's own */
    add(isNext: boolean): Author {
      const author = { ...current, upTo: requests + Number(isNext) };
      authors.add(author);
      return author;
    },
    delete: (author: Author) => authors.delete(author),
    forgetUser(): void {
      current.mark = '';
    },
  };
}
