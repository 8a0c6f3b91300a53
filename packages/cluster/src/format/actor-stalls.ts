/**
 * What the health says of durable actors whose work does not move, on the log and on rows. Each text continues a sentence
 * about a node. Ids, errors and the names that handlers have chosen stand in parentheses, which the HTTP endpoints leave out.
 */

export const stallMs = 10_000;
const stall = `has waited for over ${stallMs / 1_000} s`;

export interface StalledMessage {
  readonly number: number;
  readonly to: string;
  readonly toId: string | undefined;
  readonly error?: string | null | undefined;
}

/** @param place such as `to the actors "cart"` */
export function describeStalledMessage(place: string, { number, to, toId, error }: StalledMessage): string {
  const detail = `message ${number} to ${to} ${JSON.stringify(toId)}${error ? `: ${error}` : ''}`;
  return `holds a message ${place} that ${stall} (${detail})`;
}

export function describeStalledJob(name: string): string {
  return `holds a job of the actors "${name}" that ${stall} to reach its queue: check that a running process has passed the option jobs to DurableActors.open or, for a workflow, has opened a worker`;
}
