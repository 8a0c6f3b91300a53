/**
 * A `test` that runs each case twice: in a `World`, and on real threads, disks and sockets. With `--mode=ci` it omits the
 * real run, which costs several times as much, unless the case asks for it.
 */
import { World } from '@quorate/simulation/internal';
import { onTestFinished, test as plainTest } from 'vitest';
import { isInCi } from '../../../core/test/ci-sample.ts';
import { stopClusters } from '../running-cluster.ts';
import { withPlatform } from './test-platform.ts';
import { platformIn } from './world-platform.ts';

interface CaseOptions {
  /** CI runs the case on both platforms. In `test.each`, this applies only to the first row. */
  readonly realInCi?: boolean;
  /** Why the case cannot run in a `World`. CI runs it on the real platform. */
  readonly onlyReal?: string;
  readonly timeout?: number;
}

/** Its steps run after the case, while the case's platform still exists. */
export interface CaseContext {
  onTestFinished(step: () => void | Promise<void>, timeoutMs?: number): void;
}

type Body<Given extends unknown[]> = (...given: Given) => unknown;
type Definition<Given extends unknown[]> = [Body<Given>] | [CaseOptions, Body<Given>];
type Run = (body: Body<[context: CaseContext]>) => Promise<void>;
type Spread<Row> = [Row] extends [readonly unknown[]] ? [...Row] : [Row];

const seed = Number(process.env['QUORATE_WORLD_SEED'] ?? 1);
const virtualMsMax = 300_000;

export function test(name: string, ...definition: Definition<[context: CaseContext]>): void {
  const [options, body] = definition.length === 1 ? [{}, definition[0]] : definition;
  for (const [where, run] of runsOf(options))
    plainTest(`${name} (${where})`, () => run(body), options.timeout);
}

test.each =
  <Row>(rows: readonly Row[]) =>
  (name: string, ...definition: Definition<Spread<Row>>): void => {
    const [options, body] = definition.length === 1 ? [{}, definition[0]] : definition;
    for (const [at, row] of rows.entries())
      for (const [where, run] of runsOf(at === 0 ? options : { ...options, realInCi: false }))
        plainTest.each([row])(
          `${name} (${where})`,
          (...given) => run(() => body(...(given as Spread<Row>))),
          options.timeout,
        );
  };

function* runsOf({ realInCi, onlyReal }: CaseOptions): Iterable<[where: string, Run]> {
  if (onlyReal === undefined) yield ['simulated', inWorld];
  if (onlyReal !== undefined || realInCi || !isInCi) yield ['real', onRealPlatform];
}

async function onRealPlatform(body: Body<[context: CaseContext]>): Promise<void> {
  await body({ onTestFinished });
}

/** Runs one case in a new `World`. */
export async function inWorld(body: Body<[context: CaseContext]>): Promise<void> {
  const world = new World({ seed });
  const lastSteps: Body<[]>[] = [];
  const play = async () => body({ onTestFinished: (step) => void lastSteps.unshift(step) });
  const finish = async (): Promise<void> => {
    for (const step of [stopClusters, ...lastSteps]) await step();
  };
  await withPlatform(platformIn(world), async () => {
    try {
      await world.complete('the test', play(), virtualMsMax);
    } catch (error) {
      // A stop that fails as a consequence must not hide the cause.
      await Promise.allSettled([world.complete('the stop', finish())]);
      throw error;
    }
    await world.complete('the stop', finish());
  }).finally(() => world.end());
}
