import { embed } from 'quorate/embed';
import appointment from './actors/appointment.ts';
import mail from './actors/mail.ts';

const { DATABASE_URL } = process.env;

export const quorate = embed({
  actors: { appointment },
  tasks: { mail },
  storage: { postgres: { url: DATABASE_URL, actors: 'rows' } },
  inbox: true,
});
