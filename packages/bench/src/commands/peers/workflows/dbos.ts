/** DBOS on one PostgreSQL server. The caller runs the workflow itself, without a queue, which is its fastest mode. */
import { loadClient, versionOf } from '../client-packages.ts';
import { missingForPostgres, withPostgres } from '../postgres-server.ts';
import { stepCount, syncedOnce, type WorkflowSystem } from './workflow-system.ts';

/** The parts of the package that are used. It is optional, so the build does not depend on its declarations. */
interface Sdk {
  readonly DBOS: {
    registerWorkflow<Run>(run: Run, options: object): Run;
    runStep<T>(step: () => Promise<T>, options: object): Promise<T>;
    withNextWorkflowID<T>(id: string, start: () => Promise<T>): Promise<T>;
    setConfig(config: object): void;
    launch(): Promise<void>;
  };
}

const sdk = '@dbos-inc/dbos-sdk';

export const dbos: WorkflowSystem = {
  name: 'DBOS',
  acknowledgement: syncedOnce('one PostgreSQL server'),
  find: async () => missingForPostgres(sdk) ?? { system: `DBOS ${versionOf(sdk)}` },
  operations: ['workflow', 'workflow-distant'],
  withServer: withPostgres,
  async openApp(systemDatabaseUrl) {
    // The user's variables could lead it to another database, or to a hosted service.
    for (const name of Object.keys(process.env)) if (name.startsWith('DBOS')) delete process.env[name];
    const { DBOS } = loadClient<Sdk>(sdk);
    const run = async (input: number): Promise<number> => {
      let sum = input;
      for (let step = 0; step < stepCount; step++)
        sum = await DBOS.runStep(async () => sum + 1, { name: 'add' });
      return sum;
    };
    const flow = DBOS.registerWorkflow(run, { name: 'flow' });
    DBOS.setConfig({
      name: 'peers',
      systemDatabaseUrl,
      logLevel: 'error',
      enableOTLP: false,
      runAdminServer: false,
    });
    await DBOS.launch();
    return (id, input) => DBOS.withNextWorkflowID(id, () => flow(input));
  },
};
