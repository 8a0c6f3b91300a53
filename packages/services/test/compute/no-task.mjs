/** A function, and not what `defineTask` makes of one. */
export default (input) => input;
