/** For the other packages of Quorate only. Anything here may change in any version. */

export { superblockName } from './directory.ts';
export { marginBytesOf } from './disk/disk-reserve.ts';
export { startPatientDiskThread } from './disk/disk-thread.ts';
export { knownSpace, privateMode } from './disk/file-system.ts';
export { missingFiles } from './disk/missing-files.ts';
export { type NamelessFile, openNamelessFile } from './disk/nameless-file.ts';
export { checkFileName } from './disk/platform-calls.ts';
export { spaceOf } from './disk/system-calls.ts';
export { unknownHolderError } from './lock/directory-lock.ts';
export { openPlace } from './lock/lock-claim.ts';
