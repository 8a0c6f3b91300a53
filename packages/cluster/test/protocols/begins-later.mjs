/** A module with all functions of a protocol, whose `start` returns a promise. */
export default {
  name: 'begins-later',
  start: async () => ({}),
  step: () => undefined,
  status: (state) => ({ role: state.role }),
  foundingHardState: () => new Uint8Array(0),
  committedFrom: () => undefined,
  encodeMessage: () => [],
  decodeMessage: () => undefined,
  inspect: () => ({}),
};
