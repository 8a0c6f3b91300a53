/**
 * The sockets that processes listen on, as Linux lists them. A process that reached the directory by another path than
 * ours, such as FUSE instead of the disk below it, has a socket that we cannot connect to, but it is in this list. The
 * list covers one network namespace, and a container usually has its own.
 */
import { access, readFile } from 'node:fs/promises';

/** Whether a process listens on a socket of this name, in any directory. The name has to be unique. */
export async function isListeningOn(name: string): Promise<boolean> {
  return (await listeningPaths()).some((path) => path.endsWith(`/${name}`));
}

/**
 * Whether a process of release 0.1 listens in the directory in which we have made `ownFile`. The list shows its socket
 * under a temporary name, so we check whether the directory in that path contains our file.
 */
export async function isFirstReleaseListeningBeside(ownFile: string): Promise<boolean> {
  for (const path of await listeningPaths()) {
    // A path below /proc has a meaning only for its own process.
    const directory = /^(?!\/proc\/)(.*)\/lock\.[0-9a-f]{12}\.sock$/.exec(path)?.[1];
    if (directory !== undefined && (await exists(`${directory}/${ownFile}`))) return true;
  }
  return false;
}

/** The paths as the processes gave them; none where the system has no such list. */
async function listeningPaths(): Promise<string[]> {
  const sockets = await readFile('/proc/net/unix', 'utf8').catch(() => '');
  // The fourth field shows that a socket accepts connections, and the eighth is its path.
  return [...sockets.matchAll(/^\S+ \S+ \S+ 00010000 \S+ \S+ +\d+ (\/.+)$/gm)].map(
    ([, path]) => path as string,
  );
}

function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}
