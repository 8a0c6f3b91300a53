import { expect, test } from 'vitest';
import { runCommand } from '../../src/commands/run/command.ts';

/** Parses as the command line does; what is refused, is refused before anything starts. */
async function refusal(...args: readonly string[]): Promise<string> {
  const command = runCommand()
    .exitOverride()
    .configureOutput({ outputError: () => {} });
  try {
    await command.parseAsync(args, { from: 'user' });
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('was accepted');
}

test.each([
  ['--algorithm', 'zab', /raft, multi-paxos/],
  ['--algorithm', 'raft,raft', /without duplicates/],
  ['--workload', 'queue', /register, kv, lock/],
  ['--nodes', '0', /1 to 31/],
  ['--storage', 'tape', /disk, memory/],
  ['--clients', '0', /1 to/],
  ['--clients', '1,,2', /whole number/],
  ['--rate', '0', /1 to/],
  ['--duration', '10', /10s/],
  ['--warm-up', '20', /10s.*from 0s/],
  ['--payload', '7', /from 8/],
  ['--keys', 'many', /1 to/],
  ['--reads', '1.5', /0 to 1/],
  ['--cas', '-1', /0 to 1/],
  ['--consistency', 'strong', /linearizable, lease, session, eventual/],
  ['--timeout', '0s', /from 1ms/],
  ['--faults', 'earthquake', /leader-kill/],
  ['--faults', 'none,partition', /none alone/],
  ['--seed', '-1', /0 to/],
  ['--history', '/absent/h.jsonl', /ENOENT/],
  ['--report', '/absent/r.html', /ENOENT/],
  ['--json', '/', /EISDIR/],
  ['--csv', '/', /EISDIR/],
  ['--latency', '20', /20ms/],
  ['--accept-quorum', '4', /at most --nodes/],
  ['--jsno', 'x', /unknown option/],
])('%s %s is refused in words that name the option and what is allowed', async (option, value, allowed) => {
  const message = await refusal(option, value);
  expect(message).toContain(option);
  expect(message).toMatch(allowed);
});

test('values that are smaller than the shortest text are accepted, and the help says how they are sent', async () => {
  // The refusal of a later option shows that these were accepted.
  for (const bytes of ['8', '9'])
    expect(await refusal('--payload', bytes, '--keys', '0')).toContain('--keys');
  expect(runCommand().helpInformation()).toMatch(/padded\s+to\s+at\s+least\s+10/);
});

test('kills that nothing in memory survives are refused', async () => {
  const message = await refusal('--storage', 'memory', '--nodes', '2', '--faults', 'leader-kill');
  expect(message).toMatch(/--faults.*majority/);
});

test('a history of locks is refused, since there is none', async () => {
  expect(await refusal('--workload', 'lock', '--history', 'h.jsonl')).toMatch(/--history: register, kv/);
});

test.each([
  ['--workload migration --shards 1', /--shards.*one replica has to move/],
  ['--workload register,lock --spread', /--workload.*lock.*with --spread: register/],
  ['--latency 0,1;1,0 --nodes 3', /--nodes.*2, the number of rows/],
  ['--latency 5ms --processes 3', /--processes.*1 with --latency/],
  ['--latency 5ms --workload migration', /--workload.*with --latency/],
  ['--accept-quorum 2 --algorithm raft', /only with multi-paxos/],
  ['--accept-quorum 2 --workload bank', /without shards/],
  ['--shards 4', /--shards.*other than register/],
  ['--workload kv --shards 257', /--shards.*1 to 256/],
  ['--workload kv --replicas 4', /--replicas.*at most --nodes/],
  ['--workload kv --span 2', /--span.*only with --workload bank/],
  ['--workload bank --shards 1 --span 2', /--span.*at most --shards/],
  ['--workload migration --payload 1MiB', /--preload.*at most 256/],
  ['--workload migration --storage memory --faults leader-kill', /--storage.*disk/],
])('%s is refused', async (line, message) => {
  expect(await refusal(...line.split(' '))).toMatch(message);
});

test.each([
  ['--state-machine m.js', /only with --commands/],
  ['--config q.json --faults leader-kill', /only without --faults/],
  ['--config q.json --workload lock', /only without --workload/],
  ['--config q.json --sweep nodes=3,5', /only without --nodes/],
  ['--algorithm raft:prevote=off', /the keys pre-vote, check-quorum/],
  ['--algorithm raft:pre-vote=no', /on, off/],
  ['--algorithm raft:lease=on:lease=off', /each key once/],
  ['--algorithm raft:accept-quorum=1', /for raft, the keys/],
  ['--algorithm multi-paxos:accept-quorum=4', /at most --nodes/],
  ['--algorithm raft:lease=on --simulated', /only with --consistency lease/],
  ['--algorithm raft:lease=on --processes 3', /with --processes, lease=off/],
  ['--commands c.js', /only with --state-machine/],
  ['--state-machine m.js --commands c.js --cas 1', /only without --cas/],
  ['--state-machine m.js --commands c.js --sweep keys=1,2', /only without --keys/],
])('%s is refused', async (line, message) => {
  expect(await refusal(...line.split(' '))).toMatch(message);
});
