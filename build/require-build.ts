/** In watch mode, this keeps a test from running the previous build after the new one has failed. */
import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    isBuilt: boolean;
  }
}

if (!inject('isBuilt')) throw new Error('the build has failed, so this file has not run');
