/** A module with only some functions of a protocol. */
export default { start: () => ({}), step: () => undefined };
