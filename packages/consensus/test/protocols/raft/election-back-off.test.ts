/** A leader whose disk stalls leaves elections to the others, each time for longer. */
import { expect, test } from 'vitest';
import { LoneServer } from './lone-server.ts';

/** Its disk does not answer; its followers do, until it steps down. */
function stall(server: LoneServer): void {
  server.propose('x');
  for (let at = 0; at < 40 && server.status.role === 'leader'; at++) {
    server.pass(10);
    server.acknowledge('b');
  }
  expect(server.status.role).toBe('follower');
  server.sync();
}

test('it does not stand meanwhile, and does later', () => {
  const server = new LoneServer().lead();
  stall(server);
  server.listen().pass(590);
  expect(server.heard('pre-vote-request')).toEqual([]);
  server.pass(320);
  expect(server.heard('pre-vote-request')).not.toEqual([]);
});

test('the second time it waits longer', () => {
  const server = new LoneServer().lead();
  stall(server);
  server.pass(600);
  server.lead();
  stall(server);
  server.listen().pass(1_190);
  expect(server.heard('pre-vote-request')).toEqual([]);
});

test('it does not stand either when its leader hands over to it', () => {
  const server = new LoneServer().lead();
  stall(server);
  server.receive('b', { type: 'heartbeat', term: 2, commitIndex: 0, round: 1, quiesces: false });
  server.sync();
  server.listen().receive('b', { type: 'timeout-now', term: 2 });
  server.sync();
  expect(server.heard('vote-request')).toEqual([]);
});

test('alone it leads again as soon as its disk answers', () => {
  const server = new LoneServer({ members: ['a'] });
  server.pass(10);
  server.sync();
  server.propose('x');
  server.pass(310);
  expect(server.status.role).not.toBe('leader');
  server.sync();
  server.pass(320);
  server.sync();
  expect(server.status.role).toBe('leader');
});
