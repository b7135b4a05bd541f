// The words by which the operator recognizes that etcd-ts-backup has refused a volume. They are a
// format: agents and operators of different releases exchange them, and statuses store them.

export const USED_VOLUME = 'the volume holds other data';
