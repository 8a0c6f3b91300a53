/** The task of `orders.mjs`. */
import { defineTask } from 'quorate/services';

export default defineTask(() => 'shipped');
