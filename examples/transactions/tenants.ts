import type { GroupSource } from 'quorate';
import { DurableActors, type Workflows } from 'quorate/services';
import project from './actors/project.ts';

export const openProjects = (cluster: GroupSource) => DurableActors.open(cluster, 'project', project);
type Projects = Awaited<ReturnType<typeof openProjects>>;

export async function createProject(projects: Projects, tenant: string, name: string): Promise<void> {
  await projects.transact([`${tenant}/${name}`, `${tenant}/`]).create();
}

export async function deleteTenant(projects: Projects, imports: Workflows<string>, tenant: string) {
  const prefix = `${tenant}/`;
  await projects.at(prefix).delete();
  await removeRuns(imports, prefix);
  for await (const { id } of projects.list(prefix)) await projects.at(id).delete();
  while ((await removeRuns(imports, prefix)) > 0);
}

async function removeRuns(runs: Workflows<string>, prefix: string): Promise<number> {
  const ids: string[] = [];
  for await (const { id } of runs.list(prefix)) {
    await runs.at(id).cancel();
    ids.push(id);
  }
  for (const id of ids) {
    for await (const run of runs.watch(id, { timeoutMs: 60_000 })) {
      if (run?.undoErrors?.length) throw new Error(`An undo of the run ${id} has failed.`);
      if (run === undefined || run.endedAtMs !== undefined) break;
    }
    await runs.at(id).remove();
  }
  return ids.length;
}
