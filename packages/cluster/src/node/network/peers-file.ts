/**
 * Keeps a node's `PeerEvidence` across restarts. An outdated or missing file only means that the node notices less, so a
 * failure to read or write it is a warning, and never stops the node.
 */

import { addressesMax, fields } from '@quorate/consensus/format/roster';
import { integer, list, messageOf, optional, type Timer, text } from '@quorate/core';
import { finite, type NodeRuntime, RareWarnings } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import { readSealed, writeSealed } from '@quorate/storage/internal';
import { PeerEvidence, type SyncedPosition } from './peer-evidence.ts';

export interface PeersFileParts {
  readonly runtime: NodeRuntime;
  readonly fileSystem: FileSystem;
  /** The folder of the node. */
  readonly directory: string;
}

type Content = { readonly format: number } & Pick<PeerEvidence, 'positions' | 'recoveredFrom'>;

/** With the extension of release 0.2, nodemon would restart the app at every save. */
const name = 'peers.sealed';
const formerName = 'peers.json';
const format = 1;
const saveEveryMs = 5_000;
const contentSchema = fields<Content>({
  format: integer(format, format),
  positions: list(fields<SyncedPosition>({ disk: text(64), life: text(64), synced: finite }), addressesMax),
  recoveredFrom: optional(text(64)),
});

export class PeersFile {
  readonly evidence = new PeerEvidence();
  readonly #parts: PeersFileParts;
  readonly #warnings: RareWarnings;
  #savedJson = '';
  #saving = Promise.resolve();
  /** Set between `keepSaving` and `close`. */
  #timer: Timer | undefined;

  constructor(parts: PeersFileParts) {
    const { clock, log } = parts.runtime;
    this.#parts = parts;
    this.#warnings = new RareWarnings(clock, (line) => log.warn(line));
  }

  async read(): Promise<void> {
    const { fileSystem, directory } = this.#parts;
    try {
      const saved =
        (await readSealed(fileSystem, `${directory}/${name}`)) ??
        (await readSealed(fileSystem, `${directory}/${formerName}`)) ??
        this.#content;
      const { positions, recoveredFrom } = contentSchema(saved, name);
      for (const position of positions) this.evidence.note(position, position.synced);
      this.evidence.recoveredFrom = recoveredFrom;
      this.#savedJson = JSON.stringify(this.#content);
    } catch (error) {
      this.#warn('read', error);
    }
  }

  /** Saves the changes every few seconds, until `close`. */
  keepSaving(): void {
    this.#timer = this.#parts.runtime.clock.after(saveEveryMs, () => {
      this.#saving = this.#save().then(() => {
        if (this.#timer !== undefined) this.keepSaving();
      });
    });
  }

  /** Saves the last changes. It never rejects, and may be called more than once. */
  close(): Promise<void> {
    if (this.#timer !== undefined) this.#saving = this.#saving.then(() => this.#save());
    this.#timer?.cancel();
    this.#timer = undefined;
    return this.#saving;
  }

  get #content(): Content {
    const { positions, recoveredFrom } = this.evidence;
    return { format, positions, recoveredFrom };
  }

  async #save(): Promise<void> {
    const { fileSystem, directory } = this.#parts;
    const json = JSON.stringify(this.#content);
    if (json === this.#savedJson) return;
    try {
      await writeSealed(fileSystem, { directory, name }, this.#content);
      this.#savedJson = json;
    } catch (error) {
      this.#warn('written', error);
    }
  }

  #warn(verb: 'read' | 'written', error: unknown): void {
    const line = `${name} cannot be ${verb}, so this member may not notice that another one was rolled back: ${messageOf(error)}`;
    this.#warnings.warn(verb, line);
  }
}
