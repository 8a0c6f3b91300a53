/** A module with all functions of a protocol, whose `start` throws. */
export default {
  name: 'cannot-begin',
  start: () => {
    throw new Error(`it does not begin ${'so '.repeat(5_000)}`);
  },
  step: () => undefined,
  status: () => ({}),
  foundingHardState: () => new Uint8Array(0),
  committedFrom: () => undefined,
  encodeMessage: () => [],
  decodeMessage: () => undefined,
  inspect: () => ({}),
};
