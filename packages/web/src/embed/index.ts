/**
 * Runs a cluster inside an app that a bundler or a framework builds.
 *
 * @module
 */

export { type BuildOptions, type BuildResult, buildModules } from './build/build-modules.ts';
export { embed } from './embed.ts';
export type { Embedded, EmbeddedApp, EmbedOptions } from './embed-options.ts';
export type { AfterCommit } from './inbox/after-commit-api.ts';
