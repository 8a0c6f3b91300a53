import { defineTask } from 'quorate/services';

export default defineTask((name) => `Welcome, ${name}`);
