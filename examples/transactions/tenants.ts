import type { DurableActorDefinition, DurableActors, Workflows } from 'quorate/services';
import type project from './actors/project.ts';

export type Projects =
  typeof project extends DurableActorDefinition<
    infer State,
    infer Methods,
    unknown,
    unknown,
    infer Transactions
  >
    ? DurableActors<State, Methods, unknown, unknown, Transactions>
    : never;

export async function createProject(projects: Projects, tenant: string, name: string): Promise<void> {
  await projects.transact([`${tenant}/${name}`, `${tenant}/`]).create();
}

export async function deleteTenant(projects: Projects, imports: Workflows<string>, tenant: string) {
  const prefix = `${tenant}/`;
  await projects.at(prefix).delete();
  for await (const { id } of projects.list(prefix)) await projects.at(id).delete();

  for (let hasRuns = true; hasRuns; ) {
    hasRuns = false;
    for await (const { id } of imports.list(prefix)) {
      hasRuns = true;
      await imports.at(id).cancel();
      for await (const run of imports.watch(id)) if (run === undefined || run.endedAtMs !== undefined) break;
      await imports.at(id).remove();
    }
  }
}
