/** The JSON that the server and the page exchange. Every string in it is plain text, never markup. */

/** The body of a POST to `action`. */
export interface Action {
  readonly name: string;
  readonly target?: string;
  readonly value?: string;
}

export interface Button {
  readonly label: string;
  readonly action: Action;
  /** A question that the user has to confirm first. */
  readonly confirm?: string;
  readonly isDisabled?: boolean;
  /** For one of several choices: whether it is the current one. */
  readonly isPressed?: boolean;
}

/** Leads to one actor, run or job. */
export type Link =
  | { readonly view: 'actors' | 'workflows'; readonly definition: string; readonly id: string }
  | { readonly view: 'jobs'; readonly id: string };

/** A bar of a timeline. Its ends are shares of the column's width. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly tone: 'plain' | 'lead' | 'warn' | 'bad';
}

export interface Table {
  /** Identifies the table on its page. Default: the name of its first column. */
  readonly key?: string;
  readonly title: string;
  readonly columns: readonly { readonly name: string; readonly kind?: 'code' | 'number' | 'span' }[];
  readonly rows: readonly {
    /** The first one identifies the row. */
    readonly cells: readonly string[];
    /** By the index of their cell. */
    readonly links?: Readonly<Record<number, Link>>;
    readonly buttons?: readonly Button[];
    /** For the column of that kind. */
    readonly span?: Span;
  }[];
}

export interface IndexChoice {
  readonly key: string;
  readonly label: string;
  readonly fields: readonly string[] | undefined;
}

/** The answer to a GET of `list/NAME`. */
export interface Listing {
  readonly tables: readonly Table[];
  /** The parameter `after` of the next page. */
  readonly next: string | undefined;
  /** Why there are no tables, or why the filter finds nothing. */
  readonly problem?: string;
  /** For actors and workflows: the choices for the parameter `definition`. */
  readonly definitions?: {
    readonly names: readonly string[];
    readonly shown: string;
    /** The choices for the parameter `index`. */
    readonly indexes?: readonly IndexChoice[];
  };
}

export interface MemberLog {
  /** A node that has missed a swap is still in an earlier epoch, to which its term belongs. */
  readonly epoch: number;
  readonly algorithm: string;
  readonly term: number;
  readonly applied: number;
  readonly lag: number;
}

/** A node, with its replica of group 0. */
export interface Member {
  readonly name: string;
  readonly address: string | undefined;
  /** A role of `cluster.status()`, or `silent` if the node has not answered in time. */
  readonly role: string;
  /** Such as the faults that the demo has injected. */
  readonly notes: readonly string[];
  /** As last reported. Undefined while that is not known. */
  readonly log: MemberLog | undefined;
  readonly leads: number | undefined;
  readonly syncMs: number | undefined;
  readonly buttons: readonly Button[];
}

/** The demo's account of its writes. */
export interface Audit {
  readonly acknowledged: number;
  /** How many of the acknowledged writes the latest check has covered. */
  readonly checked: number;
  readonly lost: number;
  readonly duplicated: number;
  /** Writes that have ended with an error, and so may or may not have been applied. */
  readonly failed: number;
}

/** The protocol messages of one kind that all nodes have sent in group 0. */
export interface MessageKind {
  readonly kind: string;
  readonly perSecond: number;
  readonly total: number;
}

export interface Overview {
  /** Which cluster this is. */
  readonly title: string;
  readonly mode: 'demo' | 'write' | 'read-only';
  /** A store has no members, terms or epochs to show. Its name is in `algorithm`. */
  readonly isOnStore: boolean;
  readonly health: {
    readonly status: string;
    readonly problems: readonly string[];
    readonly warnings: readonly string[];
  };
  readonly leader: string | undefined;
  readonly algorithm: string;
  readonly epoch: number;
  readonly members: readonly Member[];
  readonly groupCount: number;
  /** The first few groups. */
  readonly groups: Table;
  /** For each algorithm that the console has seen running. */
  readonly messages: readonly { readonly algorithm: string; readonly kinds: readonly MessageKind[] }[];
  readonly latencyNames: readonly [string, string];
  readonly demo:
    | { readonly audit: Audit; readonly faults: readonly Button[]; readonly algorithms: readonly Button[] }
    | undefined;
}

/** Null stands for a value that could not be measured. */
export interface Sample {
  readonly atMs: number;
  readonly perSecond: number | null;
  readonly latencyMs: readonly [number | null, number | null];
  readonly lag: number | null;
}

export interface LoggedEvent {
  readonly atMs: number;
  readonly level: 'info' | 'warn' | 'error';
  /** An event of the cluster, or `action` for something that a user of the console did. */
  readonly name: string;
  readonly message: string;
}

/** A server-sent event. The first one of a stream has the whole history, and the others what is new. */
export interface Update {
  readonly overview: Overview;
  readonly samples: readonly Sample[];
  readonly events: readonly LoggedEvent[];
}

/** Without a quorum, updates are up to two seconds apart. One that is older than this no longer passes for current. */
export const silenceMs = 3_500;

/** How much history the server and the page keep. */
export const historyMax = { samples: 240, events: 200 };
