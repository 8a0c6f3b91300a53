import { defineTask } from 'quorate/services';

export default defineTask((recipient: string) => `a receipt for ${recipient}`);
