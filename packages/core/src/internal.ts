/** For the other packages of Quorate only. Anything here may change in any version. */

export { whenAborted } from './abort-signal.ts';
export { isFromGuest } from './actor/actor-ref.ts';
export { delayMsMax } from './clock.ts';
export { optionUnknown } from './coded-error.ts';
export { eachOf, failureIn, pause, Turns } from './concurrency.ts';
export type { ByteStream, ByteStreamEvents } from './socket/byte-stream.ts';
export { guestPrefix } from './socket/hello.ts';
export { LinkAcceptor, type LinkAcceptorOptions } from './socket/link-acceptor.ts';
export { LinkDialler, type LinkDiallerOptions } from './socket/link-dialler.ts';
export { connectTo, listenAt } from './socket/unix-socket.ts';
export { acceptGuests } from './thread/accept-guests.ts';
