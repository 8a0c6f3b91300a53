/** The command `quorate sql`, which the program does not offer yet. */
import { Command } from 'commander';
import { addSql } from '../../dist/sql/command.js';

const program = new Command('quorate');
addSql(program);
await program.parseAsync().catch((error) => {
  console.error(`${error.code}: ${error.message}`);
  process.exitCode = 1;
});
