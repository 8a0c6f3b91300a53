/** Remembers the file that has created a definition, by which `embed` tells an app's sources from its bundle. */

const origins = new WeakMap<object, string>();

/** @param define the function that the app has called */
export function withOrigin<Definition extends object>(
  define: (...given: never[]) => unknown,
  definition: Definition,
): Definition {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const caller: { stack?: unknown } = {};
  // The text of a stack may follow source maps, and would then name a source in place of the bundle.
  Reflect.set(Error, 'prepareStackTrace', (_: Error, [site]: NodeJS.CallSite[]) => site?.getFileName());
  Reflect.set(Error, 'stackTraceLimit', 1);
  Error.captureStackTrace(caller, define);
  if (typeof caller.stack === 'string') origins.set(definition, caller.stack);
  Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return definition;
}

/** A path or a URL as the module's loader has named it, which need not exist. */
export function originOf(definition: unknown): string | undefined {
  return origins.get(definition as object);
}
