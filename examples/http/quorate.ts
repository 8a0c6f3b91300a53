/** The cluster and its rooms. */
import { embed } from 'quorate/embed';
import room from './actors/room.ts';

export const quorate = embed({ actors: { room }, storage: { directory: './http-data' } });
