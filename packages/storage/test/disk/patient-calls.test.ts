import { expect, test } from 'vitest';
import { patientCalls } from '../../src/disk/patient-calls.ts';
import { poolCalls } from '../../src/disk/system-calls.ts';

function failingTwice(code: string, mayWait: boolean) {
  let failures = 2;
  const answer = async <T>(result: T): Promise<T> => {
    if (failures-- > 0) throw Object.assign(new Error(`${code}: /EMFILE`), { code });
    return result;
  };
  return patientCalls({ ...poolCalls, open: () => answer(7), list: () => answer(['log']) }, () => mayWait);
}

test.each(['EMFILE', 'ENFILE', 'EAGAIN'])('a call that meets %s waits for a descriptor', async (code) => {
  expect(await failingTwice(code, true).open('/file', 'wx+')).toBe(7);
  expect(await failingTwice(code, true).list('/')).toEqual(['log']);
});

test.each([
  ['EIO', true],
  ['EMFILE', false],
])('%s is reported at once if waiting is allowed: %s', async (code, mayWait) => {
  await expect(failingTwice(code, mayWait).open('/file', 'r')).rejects.toMatchObject({ code });
});
