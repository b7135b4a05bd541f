// The page's texts in English. They also define the set of texts that a translation must have.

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
  askSignOut: 'Sign out, and discard the text that you have not saved?',
  password: 'Password',
  readOnly: 'Read-only',
  readWrite: 'Read-write',
  allowEditing: 'Allow editing',
  mayOnlyRead: 'Your roles have no permission to write.',
  mayOnlyReadKey: 'Your roles have no permission to write this key.',
  needsRoot: 'Changing users and roles needs the root role.',
  stillWaiting:
    'The member has not answered yet. If you cancel, it may still apply what was already sent.',
  tokenNotEnded:
    'You are signed out in this browser, but the member did not confirm it. A copy of your token may still work.',
  noAnswer: 'the member did not answer',
  outcomeUnknown: (reason: string) => `The change may have been saved: ${reason}.`,
  disconnected: 'The member cannot be reached.',

  // Several views
  loading: 'Loading…',
  couldNotLoad: (reason: string) => `Could not load: ${reason}`,
  retrying: 'Trying again…',
  retry: 'Try again',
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
    'Start the unreachable members, or repair the network to their peer ports. Only if most are lost permanently, stop the rest and start the one with the highest Raft index once with `--force-new-cluster`. Restore a backup only if no member has its data.',
  noLeaderSince: (time: string) =>
    `No leader since ${time}: writes fail, and the data shown may be stale`,
  noLeaderStep:
    'An election takes a few seconds. If this persists, check the logs of the members for slow disks and failed peer connections.',
  noQuorumOfDisks: 'No quorum: writes fail, because too few members can store them',
  quorumUnreached: 'No quorum in reach: writes fail, unless the leader reaches more members',
  allRefuse: 'No member has a healthy disk: writes fail',
  disksStep:
    'Start the members that are down, and check the disks named above. Do not restart a healthy member. Writes work again once a quorum can store them.',
  ownDataStale: (name: string) => `This page comes from ${name}, so the data shown may be stale.`,
  noAnswerSince: (time: string) => `No answer since ${time}: everything shown is from before then`,
  noAnswerCause: 'The member that serves this page is down, hung or cut off from you.',
  noAnswerStep: 'Open the console of another member.',
  refusedSince: (time: string) => `Requests are refused: what is shown may be from ${time}`,
  refusedStep:
    'The page keeps trying. If your user is at a limit, slow down its other clients, or have an administrator raise the limit.',
  unknown: 'Unknown',
  degraded: 'Not all members are reachable',
  degradedStep: 'Start or replace them before you restart any other member.',
  unhealthy: 'Not all members are healthy',
  mayFail: (count: number) =>
    count === 0
      ? 'No other member may fail'
      : `${count} more ${count === 1 ? 'member' : 'members'} may fail`,
  votersHealthy: (healthy: number, all: number, needed: number) =>
    `${healthy} of ${all} voters are healthy; a quorum needs ${needed}.`,
  diskStep:
    'Do not restart any other member. Check the disk of this one. It serves again by itself once its disk responds or its store is repaired.',
  stalledFor: (seconds: number) => `Its disk has not responded for ${seconds} s.`,
  stalledOrDamaged: 'Its disk is stalled, or its store is damaged.',
  damageFound: (damage: string) => `It has found damage (${damage}).`,
  repairRuns: (damage: string) =>
    `It is replacing its damaged store with a peer's copy (${damage}).`,
  repairWaits: (damage: string, advice: string) =>
    `Its store is damaged (${damage}). No repair runs: ${advice}.`,
  archiveFails: 'The archive is failing',
  archiveProblems: {
    denied: 'the bucket denies access, so new writes are not archived.',
    failing: 'it cannot write to the archive, so new writes are not archived.',
    lagging: 'the archive lags behind, so the newest writes cannot be restored yet.',
    unrestorable:
      'the end of the archive cannot be restored, because a file is missing or damaged.',
    unverified: 'the last verification of the archive has failed.',
  },
  archiveStep:
    'Find the error in the log of that member, and run `etcdutl archive status`. Until it works again, take backups with `etcdctl snapshot save`.',
  corrupt: 'Alarm CORRUPT: writes are refused',
  corruptCause: (names: string) => `The data of the members differs. Reported for: ${names}.`,
  corruptStep:
    'Compare `etcdctl endpoint hashkv --cluster`, replace the member that differs, then run `etcdctl alarm disarm`.',
  noSpace: 'Alarm NOSPACE: only reads and deletes work',
  noSpaceCause: (sizes: string) => `A member ran out of space. Now: ${sizes}.`,
  diskFull: 'A disk is nearly full',
  diskFullCause: (names: string) => `The disk is nearly full on: ${names}.`,
  diskFullStep:
    'Free space on the volume or enlarge it, or delete keys and run `etcdctl compact REVISION`. The member and any alarm then recover by themselves. A larger quota does not help.',
  steppedBack: 'Its disk is nearly full, so it takes no part until it has room.',
  nearlyFull: 'The database is close to its quota',
  nearlyFullCause: (sizes: string) => `${sizes}. At the quota, writes are refused.`,
  spaceStep:
    'Delete keys you do not need (see Top), then run `etcdctl compact REVISION` and `etcdctl defrag --cluster`; or raise `--quota-backend-bytes`.',
  disarmStep: 'Finally run `etcdctl alarm disarm`.',
  noSignIn: 'No quorum: signing in cannot work',
  noSignInCause:
    'This member has no leader or no quorum, and etcd issues a token only when a majority of the members agrees.',
  noSignInStep:
    'Start the members that are down, or open the console of another member. The log of this member names the peers it cannot reach.',

  // Search
  search: 'Search',
  contains: 'Contains',
  inValues: 'Also in values',
  inValue: 'Match in the value',
  searchHint: 'Finds text in the keys, ignoring the case of A to Z.',
  searched: (hits: string, keys: string) => `Matches: ${hits}. Keys searched: ${keys}.`,
  searching: (hits: string, keys: string, total: string) =>
    `Searched ${keys} of ${total} keys, found ${hits}…`,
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
  imported: (created: number, modified: number, unchanged: number) =>
    `Imported. Created: ${created}. Overwritten: ${modified}. Unchanged: ${unchanged}.`,
  importCanceled: (done: string, all: string) =>
    `The import was canceled after at least ${done} of ${all} keys.`,
  notAnExport: 'The file is not an export: it needs a list named "keys" or "kvs".',
  noValues:
    'The file has no values, like the output of --keys-only. Get the keys without that flag. If all values really are empty, add "value": "" to one entry.',
  badEntry: (index: number) =>
    `Entry ${index} needs a key under the prefix of the file, and a string value or valid base64.`,
  repeatedKey: (key: string) => `The file has the key ${key} twice.`,
  notPermitted: (key: string) => `You need permission to read and write ${key}.`,
  tooLarge: (key: string) =>
    `The value of ${key} and the check of its revision exceed --max-request-bytes. Raise that limit, or try etcdctl put.`,
  changedSincePreview: 'a key changed after the preview',
  importStopped: (done: string, all: string, reason: string) =>
    `Stopped after ${done} of ${all} keys: ${reason}. The preview shows what remains.`,
  deletePrefix: 'Delete prefix',
  askDeletePrefix: 'Delete all keys with this prefix that you may read and write?',
  enterPrefix: 'Enter a prefix.',
  deleteSummary: (count: string, prefix: string) => `Keys to delete under ${prefix}: ${count}`,
  prefixDeleted: (count: string, prefix: string) => `Keys deleted under ${prefix}: ${count}`,
  createdMeanwhile: 'Nothing was deleted: keys were created meanwhile. Check the new count.',

  // Times and latency
  userReceived: 'Received',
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
  spare: 'May still fail',
  healthyVoters: 'Healthy voters',
  stalled: 'Disk stalled',
  damaged: 'Damaged',
  repairing: 'Down for repair',
  badDisk: 'Bad disk',
  repairedAt: (time: string) => `Repaired at ${time}.`,
  priority: (priority: number) => `Priority ${priority}`,
  term: 'Raft term',
  commitIndex: 'Commit index',
  clusterId: 'Cluster ID',
  lag: 'Lag (entries)',
  databaseSize: 'Database size',
  roundTrip: 'Round trip',

  // Keys
  latest: 'Latest',
  rowCount: (count: string) => `Rows: ${count}`,
  noKeys: 'No keys found.',
  noReadableKeys: 'No keys that you may read have this prefix.',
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
  mayBeSaved:
    'The key has changed, but your change may have been saved already. Check its history before you try again.',
  leaseLost: 'The key has lost its lease. Saved without a time to live, it will never expire.',
  changedMeanwhile: 'This changed while you were editing:',
  notSaved: 'Not saved yet; allow editing at the latest revision to continue:',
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
  userUsage: 'Usage by user',
  userUsageNote: 'On this member since it started',
  requests: 'Requests',
  refused: 'Refused',
  received: 'Received',
  sent: 'Sent',
  quotas: 'Quotas',
  addUser: 'Add user',
  addRole: 'Add role',
  accountName: 'Name',
  noPasswordHint: 'A user without a password can log in only with a client certificate.',
  changePassword: 'Change password',
  grantRole: 'Grant role',
  revokeRole: 'Revoke role',
  grantStopped: (cause: string) =>
    `The role is only partly updated: ${cause}. It may have its earlier permission for these keys, a temporary one, or none. Save again.`,
  grantPermission: 'Grant permission',
  readAndWrite: 'Read and write',
  asPrefix: 'All keys with this prefix',
  setLimits: 'Set limits',
  requestsPerSecond: 'Requests per second',
  bytesPerSecond: 'Bytes per second',
  noLimit: 'No limit',
  notSet: 'Not set',
  setQuota: 'Set quota',
  removeQuota: 'Remove quota',
  maxKeys: 'Maximum keys',
  maxBytes: 'Maximum bytes',
  emptyQuota: 'Enter a maximum for keys, bytes or both.',
  amountHint: 'Amounts may have a unit, as in 10k or 100MiB.',
  keepsMaximum: 'An empty field keeps the maximum that the prefix has.',
  notAnAmount: (label: string, typed: string) =>
    `${label}: "${typed}" is not a whole number such as 500, 10k or 100MiB.`,
  repeatPassword: 'Repeat the password',
  passwordsDiffer: 'The two passwords differ.',
  hasNoPassword:
    'This user was added without a password, and etcd cannot give it one. It logs in with a client certificate. To use a password, add another user.',
  rootStays: 'The user root and the role root cannot be deleted while authentication is enabled.',
  roleUsers: (names: string) => `These users lose the role and its permissions: ${names}.`,
  roleUnused: 'No user has this role.',
  quotaFull: 'A quota is full: writes that need more of it are refused',
  quotaNearlyFull: 'A quota is nearly full',
  quotaStep:
    'Delete keys of the prefix, or have an administrator raise the quota in the Top view or with `etcdctl quota set`.',
  hotKeys: 'Hot keys',
  hotKeysNote: (seconds: number) =>
    `The load on this member in ${seconds} seconds; * marks a prefix that is busy as a whole`,
  noRequests: 'No requests at the moment.',
  byPort: 'Each connection by itself',
  byLeases: 'Rank by leases',
  share: 'Share',
  historySizes: 'History by prefix',
  historySizesNote: 'Old revisions take space until they are compacted',
  historyTotal: (history: string, current: string) =>
    `${history} of history, and ${current} of current keys and values`,
  noHistory: 'No old revisions.',
  clients: 'Clients',
  clientsNote: (seconds: number, forLeases: number) =>
    `The load on this member in ${seconds} seconds, or ${forLeases} by leases, for all keys`,
  countClients: 'Count',
  client: 'Client',
  memberTime: 'Time',
  measure: 'Measure',
  oldRevisions: 'Old revisions',
  rewrittenKey: 'Rewritten key',
  sizes: 'Size by prefix',
  sizesNote: (size: string) => `${size} of keys and values, without history`,

  // Metrics
  readRate: 'Reads/s',
  putRate: 'Puts/s',
  watchers: 'Watchers',
  cpu: 'CPU',
  memory: 'Memory',
  pending: 'Pending proposals',
  peak: (value: string) => `peak ${value}`,
};
