/** The soak on several processes: first the faults, then the samples, then the audits. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ask,
  Deployment,
  type RunParts,
  type Site,
  servers,
  withInstances,
  withMembers,
} from './deployment.ts';
import { Traffic } from './traffic.ts';

interface Observed {
  round(): Promise<void>;
  measure(): Promise<Record<string, number>>;
  readonly dataDirectory: string;
}

interface Run extends RunParts {
  readonly way: 'members' | 'postgres' | 'rows';
  readonly directory: string;
  /** Faults are repeated while they can end before `performance.now()` reaches this. Each happens at least once. */
  readonly faultsUntilMs: number;
  readonly losesWrite: boolean;
  /** @returns whether the figures pass */
  observe(observed: Observed): Promise<boolean>;
}

/** @returns whether the run has passed */
export async function runUnderFaults(run: Run): Promise<boolean> {
  process.env['QUORATE_PLATEAU_WAY'] = run.way;
  const logs = mkdtempSync(join(tmpdir(), 'quorate-plateau-logs-'));
  run.report(`The logs are in ${logs}, and stay there unless the run passes.`);
  const work = (site: Site): Promise<boolean> => {
    const deployment = new Deployment(site, logs, run);
    return soak(run, site, deployment).finally(() => deployment.kill());
  };
  const hasPassed = await (run.way === 'members'
    ? withMembers(run.directory, work)
    : withInstances(run.way, work));
  if (hasPassed) rmSync(logs, { recursive: true });
  return hasPassed;
}

async function soak(run: Run, site: Site, deployment: Deployment): Promise<boolean> {
  const { report } = run;
  const traffic = new Traffic(deployment);
  const { ledger } = traffic;
  await Promise.all(deployment.names.map((name) => deployment.start(name)));
  report(`Started ${deployment.names.join(', ')}.`);
  await ask(deployment.app('a'), 'prepare');

  const backup = join(run.directory, 'backup');
  const inBackup = await injectFaults(run, deployment, traffic, backup);
  await deployment.untilHealthy();
  const failures = [...traffic.failures].map(([code, count]) => `${count} (${code})`).join(', ');
  report(`The faults are over. Calls that they failed: ${failures || 'none'}.`);

  traffic.losesPayment = run.losesWrite;
  const isLevel = await run.observe({
    round: () => traffic.round(),
    async measure() {
      await traffic.takeOut();
      return { ...(await measure(deployment)), ...(await site.measure()) };
    },
    dataDirectory: site.dataDirectory,
  });

  let isIntact = true;
  const audit = async (name: string, restored?: typeof inBackup): Promise<void> => {
    const problems = await traffic.audit(deployment.app(name), restored);
    const { acknowledged } = restored ?? ledger.counts;
    report(`Audit of ${acknowledged} acknowledged writes on ${name}: ${problems.join('; ') || 'ok'}.`);
    isIntact &&= problems.length === 0;
  };
  await deployment.untilHealthy();
  for (const name of servers) await audit(name);
  await Promise.all(deployment.names.map((name) => deployment.stop(name)));
  await deployment.start('restored', await site.restore(backup));
  await audit('restored', inBackup);
  await deployment.stop('restored');
  report(`The processes have logged ${deployment.errors.length} errors.`);
  return isLevel && isIntact && deployment.errors.length === 0;
}

/** @returns the counts of the ledger for the backup: acknowledged before it began, and sent before it ended */
async function injectFaults(
  { way, faultsUntilMs, report }: Run,
  deployment: Deployment,
  traffic: Traffic,
  backup: string,
): Promise<Traffic['ledger']['counts']> {
  const inject = (line: string, fault: () => Promise<unknown>, ...codes: string[]): Promise<void> => {
    report(line);
    return traffic.during(fault, ...codes);
  };
  const crash = async (names: string[]): Promise<void> => {
    await deployment.kill(names);
    await Promise.all(names.map((name) => deployment.start(name)));
  };
  const pause = async (name: string): Promise<void> => {
    deployment.app(name).signal('SIGSTOP');
    await sleep(4_000);
    deployment.app(name).signal('SIGCONT');
  };
  const singleFaults = [
    (name: string) => inject(`Killing ${name}.`, () => crash([name])),
    (name: string) => inject(`Pausing ${name} for 4 s.`, () => pause(name)),
    // The first client of a process imports the module of the services, which it then cannot open.
    // Nor can the app's own pool connect.
    (name: string) =>
      inject(
        `Using up the descriptors of ${name} for 2 s.`,
        () => ask(deployment.app(name), 'starve', 2_000),
        'ERR_DISK_FAILED in open',
        'EMFILE',
      ),
  ];
  const { names } = deployment;
  let longestMs = 0;
  /** Injects each single fault, as far as it can end by `untilMs`. Even turns hit the leader, where there is one. */
  async function cycle(turn: number, untilMs = Infinity): Promise<void> {
    for (const [at, fault] of singleFaults.entries()) {
      const beganMs = performance.now();
      if (beganMs + longestMs > untilMs) return;
      const leader =
        way === 'members' && turn % 2 === 0 ? await ask(deployment.app('a'), 'leader') : undefined;
      await fault(leader ?? servers[(turn + at) % servers.length] ?? 'a');
      longestMs = Math.max(longestMs, performance.now() - beganMs);
    }
  }

  await cycle(0);
  if (names.includes('web')) for (const fault of singleFaults) await fault('web');
  // The backup is older than the migration, so the restored actors have to be migrated too.
  const inBackup = { acknowledged: 0, sent: 0 };
  await inject('Taking a backup.', async () => {
    inBackup.acknowledged = traffic.ledger.counts.acknowledged;
    await ask(deployment.app('b'), 'backUp', backup);
    inBackup.sent = traffic.ledger.counts.sent;
  });
  const deploy = async (): Promise<void> => {
    deployment.release = 2;
    for (const name of names) {
      await deployment.stop(name);
      await deployment.start(name);
    }
  };
  await inject(
    'Deploying a migration, an index and a column, one process at a time.',
    deploy,
    'ERR_UPGRADE_PENDING',
  );
  await inject(`Killing ${servers.join(', ')} at once.`, () => crash(servers));
  for (let turn = 1; performance.now() + longestMs < faultsUntilMs; turn++) await cycle(turn, faultsUntilMs);
  return inBackup;
}

async function measure(deployment: Deployment): Promise<Record<string, number>> {
  const figures: Record<string, number> = {};
  for (const name of deployment.names)
    for (const [figure, value] of Object.entries(await ask(deployment.app(name), 'measure'))) {
      const [kind, thread] = figure.split(': ');
      figures[`${kind}: ${thread === undefined ? name : `${name}, ${thread}`}`] = value;
    }
  return figures;
}
