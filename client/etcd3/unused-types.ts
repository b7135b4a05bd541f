// Types that etcd3 exports although none of its calls uses them.
import type {
  CompareTarget,
  ICompare,
  IPermission,
  IResponseHeader,
  IUserAddOptions,
} from './gen/rpc.ts';

/** A target of a comparison, with the field for its operand. */
export interface ICompareTarget {
  value: CompareTarget;
  key: keyof ICompare;
}

/** The remaining TTL of a lease in seconds, as members replicate it. */
export interface ILeaseCheckpoint {
  ID?: string | number;
  remaining_TTL?: string | number;
}

/** etcd's LeaseCheckpointRequest. */
export interface ILeaseCheckpointRequest {
  checkpoints?: ILeaseCheckpoint[];
}

/** etcd's LeaseCheckpointResponse. */
export interface ILeaseCheckpointResponse {
  header?: IResponseHeader;
}

/** A user as etcd stores it. */
export interface IUser {
  name?: Buffer;
  password?: Buffer;
  roles?: string[];
  options?: IUserAddOptions;
}

/** A role as etcd stores it. */
export interface IRole {
  name?: Buffer;
  keyPermission?: IPermission[];
}
