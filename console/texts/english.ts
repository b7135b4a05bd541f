// Owns the page's texts in English, and thereby which texts there are.

export const ENGLISH = {
  // The frame
  members: 'Members',
  keys: 'Keys',
  compare: 'Compare',
  watch: 'Watch',
  leases: 'Leases',
  access: 'Users and roles',
  top: 'Top',
  metrics: 'Metrics',
  light: 'Light',
  dark: 'Dark',
  signIn: 'Sign in',
  signOut: 'Sign out',
  password: 'Password',
  readOnly: 'Read-only',
  readWrite: 'Read-write',
  allowEditing: 'Allow editing',
  disconnected: 'The member cannot be reached.',

  // Several views
  loading: 'Loading…',
  none: 'None',
  cancel: 'Cancel',
  refresh: 'Refresh',
  details: 'Details',
  key: 'Key',
  value: 'Value',
  prefix: 'Prefix',
  separator: 'Separator',
  revision: 'Revision',
  version: 'Version',
  size: 'Size',
  hasMore: 'There are more. Enter a longer prefix to see them.',

  // Banners and outages
  nextStep: 'Next step:',
  noLeader: 'No leader',
  sizeOfQuota: 'Size / quota',
  since: (time: string, reason: string) => `since ${time}: ${reason}`,
  memberDown: (name: string, time: string, reason: string) =>
    `${name} has been unreachable since ${time} (${reason}).`,
  votersReached: (reached: number, all: number, needed: number) =>
    `This member reaches ${reached} of ${all} voters; a quorum needs ${needed}.`,
  noQuorumSince: (time: string) =>
    `No quorum since ${time}: writes fail, and the data shown may be stale`,
  noQuorumStep:
    'Start the unreachable members, or repair the network to their peer ports. Only if most are lost permanently, rebuild the cluster with `etcdutl snapshot restore`.',
  noLeaderSince: (time: string) =>
    `No leader since ${time}: writes fail, and the data shown may be stale`,
  noLeaderStep:
    'An election takes a few seconds. If this persists, check the logs of the members for slow disks and failed peer connections.',
  degraded: 'Not all members are reachable',
  degradedStep: 'Start or replace them before you restart any other member.',
  corrupt: 'Alarm CORRUPT: writes are refused',
  corruptCause: (names: string) => `The data of the members differs. Reported for: ${names}.`,
  corruptStep:
    'Compare `etcdctl endpoint hashkv --cluster`, replace the member that differs, then run `etcdctl alarm disarm`.',
  noSpace: 'Alarm NOSPACE: only reads and deletes work',
  noSpaceCause: (sizes: string) => `A member ran out of space. Now: ${sizes}.`,
  nearlyFull: 'The database is close to its quota',
  nearlyFullCause: (sizes: string) => `${sizes}. At the quota, writes are refused.`,
  spaceStep:
    'Delete keys you do not need (see Top), then run `etcdctl compact REVISION` and `etcdctl defrag --cluster`; or raise `--quota-backend-bytes`.',
  disarmStep: 'Finally run `etcdctl alarm disarm`.',
  noSignIn: 'No quorum: signing in cannot work',
  noSignInCause:
    'This member has no leader, and etcd issues a token only when a majority of the members agrees.',
  noSignInStep:
    'Start the members that are down, or open the console of another member. The log of this member names the peers it cannot reach.',

  // Search
  search: 'Search',
  contains: 'Contains',
  inValues: 'Also in values',
  inValue: 'Match in the value',
  searchHint: 'Finds text in the keys that you may read, ignoring the case of A to Z.',
  searched: (hits: string, keys: string) => `Matches: ${hits}. Keys searched: ${keys}.`,
  searchStopped: 'More keys remain.',
  searchOn: 'Search the next keys',
  searchCanceled: 'The search was canceled.',
  noMatches: 'No matches.',

  // History and editing
  history: 'History',
  older: 'Older',
  newest: 'Newest',
  compactedBefore: (revision: number) => `History before revision ${revision} was compacted.`,
  restore: 'Restore',
  restoreRevision: 'Restore this revision',
  askRestore: (key: string, revision: number) =>
    `Write the value of revision ${revision} to ${key}?`,
  yaml: 'YAML',
  syntax: 'Syntax',
  format: 'Format',
  notValid: (syntax: string, problem: string) => `Not valid ${syntax}: ${problem}`,
  askSave: (key: string) => `Save this change to ${key}?`,
  saveAnyway: 'Save anyway',
  sameValue: 'The value is unchanged.',
  ttl: 'Time to live (seconds)',
  copyKey: 'Copy key',
  copyValue: 'Copy value',
  copyBase64: 'Copy as base64',
  copied: 'Copied',
  notCopied: 'The browser refused',
  download: 'Download',

  // Prefixes
  export: 'Export',
  askExport: 'Export the keys and values of a prefix, without leases and history.',
  exportSummary: (count: string, size: string, revision: number) =>
    `Keys: ${count} (${size}) at revision ${revision}`,
  tooMuch: (keys: string, size: string) =>
    `The limit is ${keys} keys and ${size}. Use a longer prefix, or etcdctl.`,
  import: 'Import',
  askImport: 'Import an export, or the output of etcdctl get -w json. No key is deleted.',
  file: 'File',
  targetPrefix: 'Import under the prefix',
  importSummary: (created: number, modified: number, unchanged: number) =>
    `To create: ${created}. To overwrite: ${modified}. Unchanged: ${unchanged}.`,
  notAnExport: 'The file is not an export: it needs a list named "keys" or "kvs".',
  badEntry: (index: number) =>
    `Entry ${index} needs a key under the prefix of the file, and a string value or valid base64.`,
  repeatedKey: (key: string) => `The file has the key ${key} twice.`,
  notPermitted: (key: string) => `You need permission to read and write ${key}.`,
  tooLarge: (key: string) => `The value of ${key} exceeds --max-request-bytes.`,
  changedSincePreview: 'a key changed after the preview',
  importStopped: (done: string, all: string, reason: string) =>
    `Stopped after ${done} of ${all} keys: ${reason}. The preview shows what remains.`,
  deletePrefix: 'Delete prefix',
  askDeletePrefix: 'Delete all keys with this prefix that you may read and write?',
  enterPrefix: 'Enter a prefix.',
  deleteSummary: (count: string, prefix: string) => `Keys to delete under ${prefix}: ${count}`,
  createdMeanwhile: 'Nothing was deleted: keys were created meanwhile. Check the new count.',

  // Times and latency
  received: 'Received',
  requestLatency: 'Request latency',
  fsync: 'WAL fsync',
  commitLatency: 'Backend commit',
  leaderChanges: 'Leader changes',
  lastAt: (time: string) => `last at ${time}`,
  chartsNote:
    'This member, for up to 15 minutes. Dashed lines mark leader changes; red areas had no leader.',

  // Members
  member: 'Member',
  leader: 'Leader',
  follower: 'Follower',
  learner: 'Learner',
  reachable: 'Reachable',
  unreachable: 'Unreachable',
  unstarted: 'Not started',
  status: 'Status',
  noAlarms: 'No alarms',
  term: 'Raft term',
  commitIndex: 'Commit index',
  clusterId: 'Cluster ID',
  lag: 'Lag (entries)',
  databaseSize: 'Database size',
  roundTrip: 'Round trip',

  // Keys
  latest: 'Latest',
  rowCount: (count: string) => `Rows: ${count}`,
  noKeys: 'No keys that you may read have this prefix.',
  selectKey: 'Select a key.',
  noSuchKey: 'The key does not exist at this revision.',
  createRevision: 'Create revision',
  modRevision: 'Mod revision',
  lastChange: 'Show the last change',
  kubernetes: 'Kubernetes object',
  encrypted: 'Encrypted by Kubernetes',
  json: 'JSON',
  text: 'Text',
  binary: 'Binary',
  newKey: 'New key',
  edit: 'Edit',
  save: 'Save',
  delete: 'Delete',
  askDelete: (key: string) => `Delete the key ${key}?`,
  valueBase64: 'Value (base64)',
  notBase64: 'The value is not valid base64.',
  keyExists: 'Nothing was written: the key already exists.',
  conflict: 'Nothing was written: the key has changed since you opened it.',
  changedMeanwhile: 'This changed while you were editing:',
  allowOverwrite: 'Allow overwriting this change',

  // Compare
  from: 'From revision',
  to: 'To revision',
  created: 'Created',
  modified: 'Modified',
  deleted: 'Deleted',
  noChanges: 'No keys differ between these revisions.',

  // Watch
  start: 'Start',
  stop: 'Stop',
  watching: 'Watching',
  stopped: 'Stopped',
  event: 'Event',
  eventCount: (count: string) => `Events: ${count}`,
  noEvents: 'Changes appear here as they happen.',
  watchEnded: 'The watch was interrupted. Start it again to continue.',

  // Leases
  lease: 'Lease',
  remaining: 'Remaining time to live',
  actions: 'Actions',
  revoke: 'Revoke',
  askRevoke: (id: string) => `Revoke the lease ${id} and delete all of its keys?`,
  moreKeys: (count: string) => `and ${count} more`,
  noLeases: 'No leases.',

  // Users and roles
  user: 'User',
  users: 'Users',
  role: 'Role',
  roles: 'Roles',
  permission: 'Permission',
  read: 'Read',
  write: 'Write',
  scope: 'Scope',
  range: 'Range',
  allKeys: 'All keys',
  noPermissions: 'No permissions.',
  selectAccount: 'Select a user or a role.',
  authDisabled: 'Authentication is disabled: every client may read and write all keys.',

  // Top
  hotKeys: 'Hot keys',
  hotKeysNote: 'Requests that this member receives',
  noRequests: 'No requests at the moment.',
  readRate: 'Reads/s',
  writeRate: 'Writes/s',
  share: 'Share',
  sizes: 'Size by prefix',
  sizesNote: (size: string) => `${size} of keys and values, without history`,

  // Metrics
  putRate: 'Puts/s',
  watchers: 'Watchers',
  cpu: 'CPU',
  memory: 'Memory',
  pending: 'Pending proposals',
  peak: (value: string) => `peak ${value}`,
};
