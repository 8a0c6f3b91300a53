/** Turns SIGINT and SIGTERM into an `AbortSignal`, for the commands that have to clean up. */

let ending: AbortController | undefined;

/** From the first call on, these signals no longer end the process. The reason of the abort is the signal's name. */
export function endingSignal(): AbortSignal {
  if (ending === undefined) {
    ending = new AbortController();
    for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => ending?.abort(name));
  }
  return ending.signal;
}
