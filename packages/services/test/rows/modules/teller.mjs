/** A service actor that charges an account through the client of its node. */
import { defineServiceActor } from '@quorate/consensus';
import { DurableActors } from '@quorate/services';
import account from './account.mjs';

export default defineServiceActor(({ cluster }) => ({
  receive: (id) =>
    DurableActors.open(cluster, 'account', account).then(
      (accounts) => accounts.at(String(id)).charge(),
      (error) => error.message,
    ),
}));
