/** The types with which an actor sends a message to the run of a workflow. */

declare const typesKey: unique symbol;

/** The result of {@link defineWorkflow}. */
export interface WorkflowDefinition<Input = unknown, Result = unknown, Version extends number = number> {
  /** Exists only for the compiler. */
  readonly [typesKey]: { readonly version: Version; run(input: Input): Result };
}

/** The options with which an actor or a run starts another run. */
export interface StartOptions<Version extends number = number> {
  /** The `version` of the workflow for which the input is written, which is 1 if its definition has none. The run keeps it. */
  readonly version: Version;
}

/** What an actor or another run can send to a run. */
export interface RunMethods<Input, Version extends number> {
  start(run: never, input: Input, options: StartOptions<Version>): void;
  notify(run: never, name: string, value?: unknown): void;
  append(run: never, name: string, value?: unknown): number;
  cancel(run: never): void;
}
