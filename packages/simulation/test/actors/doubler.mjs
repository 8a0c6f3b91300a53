import { defineActor } from '@quorate/core';

export default defineActor(() => ({ receive: (number) => 2 * number }));
