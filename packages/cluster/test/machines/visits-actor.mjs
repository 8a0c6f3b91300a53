/** A service actor that uses all that it is given. Each visit is a file in its folder. */
import { defineServiceActor } from '@quorate/cluster';

export default defineServiceActor(({ node, argument, fileSystem, directory, peers, cluster }) => ({
  async receive(message) {
    if (message === 'throw') throw new Error('on purpose');
    if (message === 'argument') return [node, argument];
    if (message === 'peers')
      return Promise.all(peers.nodes.map((peer) => peers.at(peer).ask('argument', { timeoutMs: 5_000 })));
    if (message === 'propose') {
      const group = await cluster.openGroup('ledger', { stateMachine: 'ledger' });
      return [await group.propose({ id: node }), group.status().members];
    }
    await fileSystem.makeDirectory(directory);
    const { length } = await fileSystem.list(directory);
    await (await fileSystem.open(`${directory}/${length}`, 'create')).close();
    return length + 1;
  },
}));
