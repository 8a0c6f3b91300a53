/** The steps with an undo that may have taken effect, although the code has got an error from them. */
export class Doubts {
  /** Their keys, by their names and arguments. */
  readonly #keys = new Map<string, Set<string>>();

  get first(): string | undefined {
    const [[key] = []] = this.#keys.values();
    return key;
  }

  add(call: string, key: string): void {
    this.#keys.set(call, (this.#keys.get(call) ?? new Set<string>()).add(key));
  }

  /** The code has got the effect that the earlier calls with these arguments were meant to have. */
  noteSuccess(call: string): void {
    this.#keys.delete(call);
  }

  /** If the undo fails, `undoErrors` reports the step. */
  noteUndo(call: string, key: string): void {
    const keys = this.#keys.get(call);
    if (keys?.delete(key) && keys.size === 0) this.#keys.delete(call);
  }
}
