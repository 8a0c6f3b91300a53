/** The catalog of named groups at its limit, and with entries that come late. */
import { decodeValue, encodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import { GroupCatalog } from '../../src/format/group-catalog.ts';
import { namedGroupsMax } from '../../src/format/tuning.ts';
import { firstEpoch } from '../replica/first-epoch.ts';

test('a late entry undoes no move, and does not touch a later group of the same name', () => {
  const catalog = new GroupCatalog();
  const create = () => catalog.create({ name: 'one', key: 'k', version: 1 }, firstEpoch, firstEpoch.members);
  const place = (number: number, epoch: number) =>
    catalog.place({ name: 'one', number, epoch: { ...firstEpoch, number: epoch } });
  create();
  catalog.remove({ name: 'one', number: 4_096 });
  create();
  place(4_097, 3);
  place(4_097, 2);
  place(4_096, 9);
  catalog.remove({ name: 'one', number: 4_096 });
  expect(catalog.get('one')).toMatchObject({ number: 4_097, placement: { number: 3 } });
});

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
