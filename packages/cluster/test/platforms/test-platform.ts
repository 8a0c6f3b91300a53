/**
 * The platform of the running test: the real one, except while `test` of `both-platforms.ts` runs a case in a `World`.
 * Helpers that get their time, files and addresses from here work on both.
 */
import type { Platform } from '@quorate/cluster/platform/platform';
import { realTestPlatform } from './real-platform.ts';

export interface TestPlatform {
  readonly isSimulated: boolean;
  /** What Quorate itself gets, including the clock and the file system. */
  readonly system: Platform;
  readonly files: TestFiles;
  /** Makes a call with these options, such as `Cluster.start` or `Cluster.restore`, use this platform. */
  on<Options extends object>(options: Options): Options;
  /** An address on loopback that stays free while its member is down. */
  spareAddress(): Promise<string>;
}

export interface TestFiles {
  /** Creates an empty directory, which the caller removes. */
  newDirectory(): string;
  /** The names of the files and folders in a folder. */
  list(folder: string): Promise<readonly string[]>;
  /** The sorted paths of the files at any depth, or none if the folder does not exist. */
  below(folder: string): string[];
  read(path: string): Buffer;
  /** Creates the file's folder if necessary. */
  write(path: string, content: string | Uint8Array): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  copyFolder(from: string, to: string): Promise<void>;
  /** Copies a folder of the repository. */
  copyStored(from: string, to: string): Promise<void>;
  /** Removes a file, or a folder with all that it contains, if it exists. */
  remove(path: string): Promise<void>;
}

export let platform: TestPlatform = realTestPlatform;

export async function withPlatform(other: TestPlatform, work: () => Promise<void>): Promise<void> {
  platform = other;
  try {
    await work();
  } finally {
    platform = realTestPlatform;
  }
}
