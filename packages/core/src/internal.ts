/** For the other packages of Quorate only. Anything here may change in any version. */
export { eachOf, failureIn, limitedTo } from './concurrency.ts';
