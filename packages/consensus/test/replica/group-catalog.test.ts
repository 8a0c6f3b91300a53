/** The catalog of named groups at its limit. */
import { decodeValue, encodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import { GroupCatalog } from '../../src/replica/group-catalog.ts';
import { namedGroupsMax } from '../../src/replica/tuning.ts';
import { firstEpoch } from './first-epoch.ts';

test('a full catalog is restored, takes no further group, and changes no entry', () => {
  const full = new GroupCatalog();
  for (let at = 0; at < namedGroupsMax; at++)
    full.create({ name: `${at}`, key: 'k', version: 1 }, firstEpoch);
  const catalog = new GroupCatalog();
  catalog.restore(decodeValue(encodeValue(full.save())));
  expect(catalog.nextNumber).toBe(8_192);
  expect(catalog.create({ name: 'more', key: 'k', version: 1 }, firstEpoch)).toBeUndefined();
  expect(catalog.create({ name: '7', key: 'other', version: 2 }, firstEpoch)).toMatchObject({
    number: 4_103,
    key: 'k',
    version: 1,
  });
});
