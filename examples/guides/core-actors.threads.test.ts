/** The code of docs/guides/core-actors.md that is not part of the crawler. */
import { type ActorRef, calls, defineActor, methods, type RefOf } from 'quorate/core';
import { simulateActors } from 'quorate/simulation';
import { expect, test } from 'vitest';

test('the lobby opens and closes rooms, and its stop ends the others', async () => {
  const stopped: string[] = [];
  const room = defineActor(({ self }) => ({ receive() {}, stopped: () => void stopped.push(self.address) }));

  const lobby = defineActor((context) => ({
    receive: methods({
      open: () => context.spawn(room).address, // 'a/lobby~1'
      close: (address: string) => context.stopChild({ address }),
    }),
  }));

  const url = 'file:///lobby.js';
  await simulateActors({ seed: 1, nodes: ['a'], modules: { [url]: lobby } }, async (system) => {
    const ref: RefOf<typeof lobby> = await system.spawn('a/lobby', url);
    const first = await calls(ref).open();
    const second = await calls(ref).open();
    await calls(ref).close(first);
    expect(stopped).toEqual(['a/lobby~1']);
    await system.stopActor(ref);
    expect(stopped).toEqual([first, second]);
  });
});

test('a sequential actor loses no update across an await', async () => {
  const url = 'file:///account.js';
  let save: (balance: number) => Promise<void>;

  function newAccount() {
    let balance = 0;
    return {
      async receive(amount: number) {
        const next = balance + amount;
        await save(next);
        balance = next;
      },
    };
  }
  const account = defineActor(newAccount, { turns: 'sequential' });

  await simulateActors({ seed: 1, nodes: ['a'], modules: { [url]: account } }, async (system, { sleep }) => {
    const saved: number[] = [];
    save = (balance) => sleep(100).then(() => void saved.push(balance));
    const ref: ActorRef<number> = await system.spawn('a/account', url);
    await Promise.all([1, 2, 3].map((amount) => ref.ask(amount)));
    expect(saved).toEqual([1, 3, 6]);
  });
});
