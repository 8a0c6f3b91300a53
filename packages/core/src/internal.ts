/** For the other packages of Quorate only. Anything here may change in any version. */

export { whenAborted } from './abort-signal.ts';
export { eachOf, failureIn, pause, Turns } from './concurrency.ts';
