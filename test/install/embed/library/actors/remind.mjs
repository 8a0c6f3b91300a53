import { defineTask } from 'quorate/services';
import { mail } from '../outside.mjs';

export default defineTask(({ to, book }) => mail.send(to, book));
