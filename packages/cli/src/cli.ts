/** The entry point of the command `quorate`. It imports little, so that it handles signals before the rest has loaded. */
import { endingSignal } from './ending-signal.ts';

if (process.argv[2] === 'serve') endingSignal();
const { runProgram } = await import('./program.ts');
await runProgram();
