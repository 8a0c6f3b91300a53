/** A custom protocol, as far as a cluster can tell. */
export { raft as default } from '@quorate/consensus';
