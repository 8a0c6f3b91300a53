/**
 * A guest of a shared directory sends the URL of the worker actor to the owner. Guests of 0.6.0 and earlier send this one,
 * and can still be running when the package has been replaced and a new owner has started.
 */
export { default } from '../jobs/threaded-worker.ts';
