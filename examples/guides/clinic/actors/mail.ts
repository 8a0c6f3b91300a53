import { defineTask } from 'quorate/services';

export default defineTask(({ number }: { number: number }) => `sent invoice ${number}`);
