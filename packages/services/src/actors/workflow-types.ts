/** The types with which an actor sends a message to the run of a workflow. */

declare const typesKey: unique symbol;

/** The result of {@link defineWorkflow}. */
export interface WorkflowDefinition<Input = unknown, Result = unknown> {
  /** Exists only for the compiler. */
  readonly [typesKey]: { run(input: Input): Result };
}

/** What an actor or another run can send to a run. */
export interface RunMethods<Input> {
  start(run: never, input: Input, options?: { readonly version?: number | undefined }): void;
  notify(run: never, name: string, value?: unknown): void;
  append(run: never, name: string, value?: unknown): number;
  cancel(run: never): void;
}
