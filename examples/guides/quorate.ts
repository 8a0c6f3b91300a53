/** The cluster of the guides to keys, locks and files. */
import { embed } from 'quorate/embed';

export const quorate = embed({ storage: { directory: './data' } });
