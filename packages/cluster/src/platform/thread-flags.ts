/** The flags of piscina's threads. They inherit those of the process, unless that would keep them from starting. */

interface ThreadFlags {
  readonly execArgv?: string[];
  readonly env?: Record<string, string>;
}

const inputType = /--input[-_]type(=|\s+)\S+/g;
/** A thread rejects the flags of V8 and of the process if they are given explicitly. They apply to it anyway. */
const flagsOfThreads =
  /^(-r$|-C$|--(import|require|loader|conditions|permission|allow-|(no-)?experimental-|enable-source-maps|preserve-symlinks|unhandled-rejections|disable-warning|no-(warnings|deprecation|addons)))/;

/** With `--input-type`, which an app from standard input or `--eval` has, Node rejects a file as a thread's entry point. */
export function threadFlagsOf({ execArgv, env }: Pick<NodeJS.Process, 'execArgv' | 'env'>): ThreadFlags {
  const { NODE_OPTIONS = '' } = env;
  if (`${execArgv.join(' ')} ${NODE_OPTIONS}`.search(inputType) < 0) return {};
  let isKept = false;
  const kept = execArgv.filter((argument) => {
    // Any other argument is the value of the flag before it.
    if (argument.startsWith('-'))
      isKept = flagsOfThreads.test(argument) && process.allowedNodeEnvironmentFlags.has(argument);
    return isKept;
  });
  return { execArgv: kept, env: { ...env, NODE_OPTIONS: NODE_OPTIONS.replace(inputType, '') } };
}
