/** The store keeps the promises of `Store` on the twin of PostgreSQL, as it does on a real server. */

import { seededRandom } from '@quorate/core';
import { PostgresStore } from '@quorate/storage/stores/postgres/postgres-store';
import { expect } from 'vitest';
import { NodeClock, VirtualTime } from '../../src/cluster/virtual-time.ts';
import { SimulatedPostgres, simulatedPostgresUrl } from '../../src/world/simulated-postgres.ts';
import { type Subject, testStore } from './store-behaviour.ts';

testStore(async (work) => {
  const time = new VirtualTime();
  const [server, clock] = [new SimulatedPostgres(time, seededRandom(1)), new NodeClock(time)];
  const options = { url: simulatedPostgresUrl, schema: 'quorate', prefix: '/app' };
  let names = 0;
  const parts = { options, clock, driver: server.driverFor('test', clock), nonce: () => String(++names) };
  const subject: Subject = {
    prefix: '/app/',
    open: async (access = 'create') => new PostgresStore({ ...parts, access }),
    pause: (ms) => new Promise((resolve) => time.after(ms, resolve)),
    async whileDown(during) {
      server.isDown = true;
      await during();
      server.isDown = false;
    },
  };
  let isOver = false;
  const working = subject.pause(0).then(() => work(subject));
  void Promise.allSettled([working]).then(() => (isOver = true));
  expect(await time.runUntil(() => isOver)).toBe(true);
  await working;
}, 'postgres');
