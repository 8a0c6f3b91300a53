/** The actors of the desk. `embed` finds their modules in the folder `actors` of the working directory. */
import { embed } from 'quorate/embed';
import contact from './actors/contact.ts';
import email from './actors/email.ts';
import ticket from './actors/ticket.ts';

export const quorate = embed({
  actors: { ticket, email, contact, 'ticket.0': ticket, 'ticket.1': ticket },
  storage: { directory: './data' },
  nodes: 1,
});
