import { newestFormats, servicesKey } from '@quorate/consensus/format/formats';
import { expect, test } from 'vitest';
import database from '../../../sql/src/database-machine.ts';
import { defineDurableActor, servicesGroupName } from '../../src/index.ts';
import services from '../../src/machine.ts';

test('the formats that a process tells its peers are those of its built-in state machines', () => {
  expect(servicesKey).toBe(servicesGroupName);
  expect(newestFormats).toMatchObject({
    services: services.version,
    database: database.version,
    actors: defineDurableActor({ state: {}, methods: {} }).version,
  });
});
