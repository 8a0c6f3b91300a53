/** The task of the pools as an actor. */
import { defineActor } from '@quorate/core';
import runTask from './pool-task.ts';

export default defineActor(() => ({ receive: runTask }));
