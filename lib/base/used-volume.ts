// The words by which the operator recognizes that etcd-ts-backup has refused a volume.

export const USED_VOLUME = 'the volume holds other data';
