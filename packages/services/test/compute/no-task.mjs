// Stored fixtures name this path, so the file cannot move.
/** A function, and not what `defineTask` makes of one. */
export default (input) => input;
