import { defineDurableActor } from '@quorate/services';
import { words } from './words.mjs';

export default defineDurableActor({ ...words, version: 1 });
