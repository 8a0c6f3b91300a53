/** The counter as a task of piscina. */
import { newCounter } from './counter.ts';

export default newCounter();
