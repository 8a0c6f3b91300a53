/** The task of the app. */
import { defineTask } from 'quorate/services';

export default defineTask((number: number) => number * number);
