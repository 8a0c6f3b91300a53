/**
 * The part of etcd's gRPC API that Quorate uses. Method names and field numbers are those of `api/etcdserverpb/rpc.proto`
 * and `api/mvccpb/kv.proto` in https://github.com/etcd-io/etcd. Keys are declared as strings and enums as integers,
 * which are the same on the wire.
 */

export const etcdSchema = `syntax = "proto3";
message Header { uint64 clusterId = 1; uint64 memberId = 2; int64 revision = 3; }
message HeaderOnly { Header header = 1; }
message Empty {}
message KeyValue { string key = 1; int64 createRevision = 2; int64 modRevision = 3; int64 version = 4; bytes value = 5; }
message RangeRequest {
  string key = 1; string rangeEnd = 2; int64 limit = 3; int64 revision = 4; int32 sortOrder = 5; int32 sortTarget = 6;
  bool keysOnly = 8; int64 minModRevision = 10; int64 maxCreateRevision = 13;
}
message RangeResponse { Header header = 1; repeated KeyValue kvs = 2; bool more = 3; }
message PutRequest { string key = 1; bytes value = 2; int64 lease = 3; }
message DeleteRangeRequest { string key = 1; string rangeEnd = 2; }
message RequestOp { oneof request { RangeRequest range = 1; PutRequest put = 2; DeleteRangeRequest deleteRange = 3; } }
message ResponseOp { RangeResponse range = 1; }
message Compare { int32 target = 2; string key = 3; oneof wanted { int64 modRevision = 6; } }
message TxnRequest { repeated Compare compare = 1; repeated RequestOp success = 2; repeated RequestOp failure = 3; }
message TxnResponse { Header header = 1; bool succeeded = 2; repeated ResponseOp responses = 3; }
message WatchCreateRequest { string key = 1; string rangeEnd = 2; int64 startRevision = 3; repeated int32 filters = 5; }
message WatchRequest { WatchCreateRequest create = 1; }
message Event { KeyValue kv = 2; }
message WatchResponse { bool canceled = 4; int64 compactRevision = 5; string cancelReason = 6; repeated Event events = 11; }
message LeaseGrantRequest { int64 ttl = 1; }
message LeaseRequest { int64 id = 1; }
message LeaseResponse { int64 id = 2; int64 ttl = 3; }
message AuthenticateRequest { string name = 1; string password = 2; }
message AuthenticateResponse { string token = 2; }
message StatusResponse { Header header = 1; int64 dbSize = 3; uint64 leader = 4; int64 dbSizeInUse = 9; int64 dbSizeQuota = 12; }`;

/** The values of etcd's enums that are used. */
export const etcdEnums = {
  compareModRevision: 2,
  sortDescending: 2,
  sortByCreateRevision: 2,
  filterOutPuts: 0,
  filterOutDeletions: 1,
} as const;

/** Revisions fit a `Number`. Ids do not, so they are passed back as they came, or compared as strings. */
export interface Int64 {
  toString(): string;
}

interface HeaderOnly {
  readonly header: { readonly clusterId: Int64; readonly memberId: Int64; readonly revision: Int64 };
}

export interface KeyValue {
  readonly key: string;
  readonly createRevision: Int64;
  readonly modRevision: Int64;
  readonly version: Int64;
  /** protobufjs decodes an absent field as an empty array. */
  readonly value: Uint8Array | readonly [];
}

interface KeyRange {
  readonly key: string;
  readonly rangeEnd?: string | undefined;
}

export interface RangeRequest extends KeyRange {
  readonly limit?: number;
  readonly revision?: number;
  readonly sortOrder?: number;
  readonly sortTarget?: number;
  readonly keysOnly?: boolean;
  readonly minModRevision?: number;
  readonly maxCreateRevision?: number;
}

interface RangeResponse extends HeaderOnly {
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
}

interface PutRequest {
  readonly key: string;
  readonly value?: Uint8Array;
  readonly lease?: Int64;
}

export type RequestOp =
  | { readonly range: RangeRequest }
  | { readonly put: PutRequest }
  | { readonly deleteRange: KeyRange };

interface TxnRequest {
  readonly compare?: readonly {
    readonly target: number;
    readonly key: string;
    readonly modRevision: number;
  }[];
  readonly success: readonly RequestOp[];
  readonly failure?: readonly RequestOp[];
}

interface TxnResponse extends HeaderOnly {
  readonly succeeded: boolean;
  readonly responses: readonly { readonly range: RangeResponse | null }[];
}

interface StatusResponse extends HeaderOnly {
  readonly leader: Int64;
  readonly dbSize: Int64;
  readonly dbSizeInUse: Int64;
  /** 0 before etcd 3.6. */
  readonly dbSizeQuota: Int64;
}

interface Lease {
  readonly id: Int64;
  /** In seconds. A lease that has expired has 0. */
  readonly ttl: Int64;
}

export interface WatchCreateRequest extends KeyRange {
  readonly startRevision?: number;
  readonly filters: readonly number[];
}

export interface WatchResponse {
  readonly canceled: boolean;
  readonly compactRevision: Int64;
  readonly cancelReason: string;
  readonly events: readonly { readonly kv: KeyValue }[];
}

export interface EtcdMethods {
  'KV/Range': [request: RangeRequest, response: RangeResponse];
  'KV/Put': [request: PutRequest, response: HeaderOnly];
  'KV/DeleteRange': [request: KeyRange, response: HeaderOnly];
  'KV/Txn': [request: TxnRequest, response: TxnResponse];
  'Lease/LeaseGrant': [request: { readonly ttl: number }, response: Lease];
  'Lease/LeaseKeepAlive': [request: Pick<Lease, 'id'>, response: Lease];
  'Lease/LeaseRevoke': [request: Pick<Lease, 'id'>, response: HeaderOnly];
  'Auth/Authenticate': [
    request: { readonly name: string; readonly password: string },
    response: { readonly token: string },
  ];
  'Maintenance/Status': [request: object, response: StatusResponse];
  'Watch/Watch': [request: { readonly create: WatchCreateRequest }, response: WatchResponse];
}

export type EtcdMethod = keyof EtcdMethods;
export type RequestOf<Method extends EtcdMethod> = EtcdMethods[Method][0];
export type ResponseOf<Method extends EtcdMethod> = EtcdMethods[Method][1];

/** The names in {@link etcdSchema} of each method's request and response. */
export const etcdMessages: Readonly<Record<EtcdMethod, readonly [string, string]>> = {
  'KV/Range': ['RangeRequest', 'RangeResponse'],
  'KV/Put': ['PutRequest', 'HeaderOnly'],
  'KV/DeleteRange': ['DeleteRangeRequest', 'HeaderOnly'],
  'KV/Txn': ['TxnRequest', 'TxnResponse'],
  'Lease/LeaseGrant': ['LeaseGrantRequest', 'LeaseResponse'],
  'Lease/LeaseKeepAlive': ['LeaseRequest', 'LeaseResponse'],
  'Lease/LeaseRevoke': ['LeaseRequest', 'HeaderOnly'],
  'Auth/Authenticate': ['AuthenticateRequest', 'AuthenticateResponse'],
  'Maintenance/Status': ['Empty', 'StatusResponse'],
  'Watch/Watch': ['WatchRequest', 'WatchResponse'],
};
