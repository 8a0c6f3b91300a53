/** What Linux tells about the processes of a test. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** The names of what some processes hold. A zombie counts as a thread. */
export type Usage = Readonly<Record<'threads' | 'descriptors', readonly string[]>>;

export function processesWith(relation: 'parent' | 'group', id: number | undefined): number[] {
  const field = { parent: 1, group: 2 }[relation];
  const relatedTo = (one: number): number =>
    Number(readFileSync(`/proc/${one}/stat`, 'utf8').split(') ').at(-1)?.split(' ')[field]);
  const ids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  return ids.filter((one) => id !== undefined && unlessGone(() => relatedTo(one)) === id);
}

export function usageOf(ids: readonly number[]): Usage {
  const list = (kind: string, nameOf: (path: string) => string | undefined): string[] =>
    ids
      .map((id) => `/proc/${id}/${kind}/`)
      .flatMap((folder) => unlessGone(() => readdirSync(folder).map((entry) => folder + entry)) ?? [])
      .flatMap((path) => unlessGone(() => nameOf(path)?.replaceAll(/\d+/g, 'N')) ?? [])
      .sort();
  return {
    threads: list('task', threadNameOf),
    descriptors: list('fd', (path) => readlinkSync(path)),
  };
}

/** A process of esbuild, such as that of tsx, counts once, because Go starts a varying number of threads. */
function threadNameOf(path: string): string | undefined {
  const name = readFileSync(`${path}/comm`, 'utf8').trim();
  return name !== 'esbuild' || /\/(\d+)\/task\/\1$/.test(path) ? name : undefined;
}

/** A process can end at any moment. */
export function unlessGone<Result>(use: () => Result): Result | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}
