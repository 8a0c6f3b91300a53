/** The kinds of store, and their names in messages. */

export const engines = ['etcd', 'postgres'] as const;
export type Engine = (typeof engines)[number];

export const engineNames: Readonly<Record<Engine, string>> = { etcd: 'etcd', postgres: 'PostgreSQL' };
