// @module-tag slow
/** Fixed seeds of `sim --lifecycle`. */
import { describe, expect, test } from 'vitest';
import { simulateLifecycle } from '../../dist/sim/lifecycle/simulate-lifecycle.js';

const patient = { timeout: 180_000 };

async function passing(seed: number, { proceduresOnly = true, hasBank = true, timing = 0 } = {}) {
  const result = await simulateLifecycle({ seed, proceduresOnly, hasBank, timing });
  const story = result.story.join('\n');
  expect(result.violation, story).toBeUndefined();
  return { ...result, story };
}

test.each([
  ['one-process', 49, /quorate recover/],
  ['shared-directory', 57, /quorate restore/],
  ['machines', 10, /quorate restore/],
  ['etcd', 5, /all instances stop/],
])('%s: seed %i passes, and repeats its trace', patient, async (way, seed, step) => {
  const first = await passing(seed, { proceduresOnly: false });
  expect(first).toMatchObject({ way, story: expect.stringMatching(step) });
  expect(first.acknowledged).toBeGreaterThan(10);
  expect((await passing(seed, { proceduresOnly: false })).checksum).toBe(first.checksum);
});

describe('seeds that have found a fault', patient, () => {
  test('a command that changes the members and exits leaves no repair lock behind', async () => {
    const { story } = await passing(48);
    const [, doneAt, okAt] =
      /([\d.]+) s +members b: done.*?([\d.]+) s +the health at \w+ is ok/s.exec(story) ?? [];
    expect(Number(okAt) - Number(doneAt), story).toBeLessThan(8);
  });

  test('a guest of a shared directory rebalances the shards', async () => {
    const { story } = await passing(69);
    expect(story).toMatch(/members a,c,d,e: done.*rebalance: done/s);
    expect(story).not.toContain('could not be moved');
  });

  test('a new member whose thread crashes during the start fails with the right error', async () => {
    expect((await passing(10196)).story).toContain('the thread of node e crashes');
  });

  test('a wrong clock gets no second vote when its instance is killed and restarted', async () => {
    expect((await passing(10661)).story).toMatch(/clock of app3 is off.*app3 is killed/s);
  });

  test('the status of a guest shows its swap', async () => {
    expect((await passing(20505)).story).toContain('swap multi-paxos: done');
  });

  test('a member that is wiped and at once lists only itself founds no second cluster', async () => {
    expect((await passing(30030)).story).toMatch(/c starts blank, and its file lists c\n/);
  });

  test('the health says how to get rid of a file that a recovery has lost', async () => {
    expect((await passing(200836)).story).toMatch(/quorate files rm \S+ as the health suggests/);
  });

  test('a key may expire late if one of only two running instances has a wrong clock', async () => {
    expect((await passing(200867)).story).toMatch(/clock of app3 is off by 24 h.*app2 restarts/s);
  });

  test('a process that is paused during its start still joins the shared directory', async () => {
    expect((await passing(400065)).story).toMatch(/ 0\.\d+ s +fault: app3 is paused for 5000 ms/);
  });

  test('the health is not ok while a follower has a gap in its log under Multi-Paxos', async () => {
    const { story } = await passing(46, { proceduresOnly: false });
    expect(story).toMatch(/swap multi-paxos: done.*entries behind.*is ok\n.* crashes/s);
  });

  test('the health of an instance on etcd reports the wrong clock of another', async () => {
    const { story } = await passing(41, { proceduresOnly: false });
    expect(story).toMatch(/clock of \w+ is off by -5 s from now on\n.*degraded.*another instance/);
  });

  test('the health blames the wrong clock while a crashed instance still counts on etcd', async () => {
    const { story } = await passing(41, { proceduresOnly: false, hasBank: false, timing: 7 });
    expect(story).toMatch(/another instance whose clock is 5 s behind.*until its lease expires/);
  });

  test('a deletion ends a shortage of memory whose confirmation waits for a snapshot', async () => {
    expect((await passing(560123, { proceduresOnly: false })).story).toContain('the app deletes that data');
  });

  test('a repair does not rely on room that was reserved before the shard grew', async () => {
    const { story } = await passing(560187, { proceduresOnly: false });
    expect(story).toMatch(/rebalance: done.*fills each heap.*has no room/s);
  });

  test('an interrupted recovery may announce the loss of a recent file twice', async () => {
    expect((await passing(560132, { timing: 19 })).story).toMatch(
      /recover: its process has ended.*quorate files rm/s,
    );
  });

  test('two clocks that are wrong one after the other expire no key', async () => {
    expect((await passing(560226)).story).toMatch(/b is corrected.*c is off by 24 h.*b is destroyed/s);
  });

  test('a client that knows no running member says what to do', async () => {
    expect((await passing(400270, { hasBank: false, timing: 17 })).story).toContain(
      'client gets the current nodes, as it suggests',
    );
  });

  test('a crash beside a slow line fails no write under a short lease', async () => {
    const { story } = await passing(345878124, { proceduresOnly: false });
    expect(story).toMatch(/the line of c is slow.*a crashes\n/s);
  });

  test('a plain SQL write outwaits several stalled transactions', async () => {
    expect((await passing(770015, { proceduresOnly: false })).story).toContain('the app deletes that data');
  });

  test.each([49, 2017, 2049])('the health says how to end an abandoned change: %i', async (seed) => {
    expect((await passing(seed)).story).toMatch(/quorate members \S+ as the health suggests/);
  });
});
