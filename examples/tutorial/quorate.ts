/** The cluster of docs/start/tutorial.md. */
import { embed } from 'quorate/embed';
import guest from './actors/guest.js';

export const quorate = embed({ actors: { guest }, storage: { directory: './data' } });
