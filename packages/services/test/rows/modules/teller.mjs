/** A service actor that charges and watches an account through the client of its node. */
import { defineServiceActor } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import account from './account.mjs';

const patient = { timeoutMs: 60_000 };

export default defineServiceActor(({ cluster }) => ({
  async receive(id) {
    const accounts = await DurableActors.open(cluster, 'account', account, patient);
    const one = accounts.at(String(id), patient);
    const seen = [await one.refuse().catch((error) => error.details.code)];
    for await (const state of accounts.watch(String(id))) {
      seen.push(state?.owed ?? (await one.charge()));
      if (state !== undefined) break;
    }
    await accounts.close();
    return seen;
  },
}));
