/** For the other packages of Quorate only. Anything here may change in any version. */
export { tuneShardUpkeep } from './kv/tune-upkeep.ts';
