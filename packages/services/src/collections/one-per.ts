/** State that belongs to an object such as a cluster or a group: it is created at its first use, and ends with its owner. */
export function onePer<Owner extends object, State>(make: (owner: Owner) => State): (owner: Owner) => State {
  const states = new WeakMap<Owner, State>();
  return (owner) => {
    if (!states.has(owner)) states.set(owner, make(owner));
    return states.get(owner) as State;
  };
}
