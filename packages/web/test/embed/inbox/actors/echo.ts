import { defineTask } from '@quorate/services';

export default defineTask((input: unknown) => input);
