// @module-tag slow
/** Several processes on a shared directory: the socket links and the takeover, under faults. */
import { CodedError } from '@quorate/core';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { GuestServer } from '../../../cluster/src/hosts/shared-directory/guest-server.ts';
import { ClientRequests } from '../../../consensus/src/client/client-requests.ts';
import { Session } from '../../../consensus/src/client/session.ts';
import { Connection } from '../../../core/src/socket/connection.ts';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import {
  interruptJoins,
  interruptTakeover,
  reloadProcesses,
  simulateProcesses,
  withWorkers,
} from './simulate-processes.ts';

describe.each(
  oneInCi(
    [
      { algorithm: 'raft', seed: 119 },
      { algorithm: 'multi-paxos', seed: 190 },
    ],
    1,
  ),
)('$algorithm', (options) => {
  test('calls continue through the faults of a seed, and the seed repeats its trace', async () => {
    const run = await simulateProcesses(options);
    expect(run.owners.size).toBeGreaterThan(1);
    expect(run.calls.acknowledged).toBeGreaterThan(20);
    expect((await simulateProcesses(options)).trace.checksum).toBe(run.trace.checksum);
  });

  test('a third process takes over when the successor is killed at any step of its takeover', async () => {
    let step = 0;
    while (await interruptTakeover(options, step)) step += 1;
    expect(step).toBeGreaterThan(10);
  });

  test('a rolling reload changes the owner once', async () => {
    expect(await reloadProcesses(options)).toBe(1);
  });
});

const options = { algorithm: 'raft', seed: 1 };

test('seed 1: a guest whose link fails right after its offer gets the roster on its next link', async () => {
  expect(await interruptJoins(options)).toBeGreaterThan(5);
});

/** The guest does not learn of the owner's end from any of its connections. */
async function killOwnerUnnoticed(): Promise<string | undefined> {
  const run = await withWorkers(options, 2);
  await run.settle();
  for (const stream of run.sockets.streams) stream.halfOpen({ otherFails: false });
  const guest = run.processes.find((process) => process !== run.owner);
  run.owner?.kill();
  await run.settle();
  return run.owner === guest ? 'the guest took over' : run.owner?.name;
}

test('a guest with half-open links takes over when it has noticed the silence', async () => {
  expect(await killOwnerUnnoticed()).toBe('the guest took over');
});

describe('a planted bug is found', () => {
  afterEach(() => void vi.restoreAllMocks());

  test('a link that never closes on silence', async () => {
    const { close } = Connection.prototype;
    vi.spyOn(Connection.prototype, 'close').mockImplementation(function (this: Connection, cause) {
      if (!cause.message.includes('sent nothing')) close.call(this, cause);
    });
    await expect(killOwnerUnnoticed()).rejects.toThrow('the calls did not complete');
  });

  test('a client that proposes a command again as a new one when its link is lost', async () => {
    const { propose } = Session.prototype;
    const { nodeDown } = ClientRequests.prototype;
    const lost = new Set<() => void>();
    vi.spyOn(ClientRequests.prototype, 'nodeDown').mockImplementation(function (this: ClientRequests, node) {
      nodeDown.call(this, node);
      for (const again of lost) again();
    });
    vi.spyOn(Session.prototype, 'propose').mockImplementation(function (this: Session, ...call) {
      const again = (): void => {
        lost.delete(again);
        propose.apply(this, call).catch(() => undefined);
      };
      lost.add(again);
      return propose.apply(this, call).finally(() => lost.delete(again));
    });
    await expect(interruptTakeover(options, 0)).rejects.toThrow('was applied twice');
  });

  test('a client that does not resend after a takeover', async () => {
    vi.spyOn(ClientRequests.prototype, 'nodeDown').mockImplementation(function (this: ClientRequests) {
      this.rejectAll(new CodedError('ERR_STOPPED', 'the node is gone'));
    });
    await expect(interruptTakeover(options, 0)).rejects.toThrow(/failed in host\.\d: .*the node is gone/);
  });

  test('the oldest guest tries to take over first', async () => {
    const { youngerThan } = GuestServer.prototype;
    vi.spyOn(GuestServer.prototype, 'youngerThan').mockImplementation(function (this: GuestServer, atMs) {
      return youngerThan.call(this, 0) - youngerThan.call(this, atMs);
    });
    expect(await reloadProcesses(options)).toBeGreaterThan(1);
  });
});
