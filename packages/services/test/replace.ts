/** Replaces a property, such as a method of a prototype, until the result is disposed. */
export function replace<Owner, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  change: (original: Owner[Name]) => Owner[Name],
): Disposable {
  const original = owner[name];
  owner[name] = change(original);
  return {
    [Symbol.dispose]() {
      owner[name] = original;
    },
  };
}
