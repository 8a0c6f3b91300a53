/** The app's cluster: in a directory, or in PostgreSQL, which any number of instances can share. */
import { embed } from 'quorate/embed';
import room from '@/actors/room';

const { DATABASE_URL: url, DATA_DIRECTORY: directory = './data' } = process.env;

export const quorate = embed({
  actors: { room },
  storage: url ? { postgres: { url, actors: 'rows' } } : { directory },
});
