/** The app's cluster: in a directory, or in PostgreSQL, which any number of instances can share. */
import { embed } from 'quorate/embed';
import draft from '@/actors/draft';
import room from '@/actors/room';

const { DATABASE_URL: url, DATA_DIRECTORY: directory = './data' } = process.env;

const embedded = embed({
  actors: { room },
  workflows: { draft },
  storage: url ? { postgres: { url, actors: 'rows' } } : { directory },
});

export const quorate = {
  close: embedded.close,
  async open() {
    const app = await embedded.open();
    // An instance on PostgreSQL that has failed, as after a restore, serves again only in a new process.
    if (url && app.cluster.listenerCount('node-failed') === 0)
      app.cluster.on('node-failed', ({ message }) => {
        console.error(message);
        process.exit(1);
      });
    return app;
  },
};
