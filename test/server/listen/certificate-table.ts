// Certificates that Go and OpenSSL might judge differently, with Go's verdict on each.
import { type Made, makeCa, makeLeaf, type Shape } from '../../support/certificates.ts';

export interface Layout {
  /** The CA file of whoever judges. */
  readonly trusted: readonly Made[];
  /** What is presented, the leaf first. */
  readonly chain: readonly [Made, ...Made[]];
}

/** The roles in which a certificate is accepted. */
export type Roles = 'both' | 'client' | 'server' | 'none';

/** The last two are for a row where we accept less than Go: our roles, and the warning. */
export type Row = readonly [name: string, layout: Layout, go: Roles, ours?: Roles, told?: RegExp];

/** A leaf under a root. */
function direct(leaf: Shape, root: Shape = {}): Layout {
  const ca = makeCa(undefined, root);
  return { trusted: [ca], chain: [makeLeaf(ca, leaf)] };
}

/** A leaf under an intermediate CA, which alone is trusted. */
function trusting(middle: Shape, leaf: Shape = {}, root: Shape = {}): Layout {
  const ca = makeCa(makeCa(undefined, root), middle);
  return { trusted: [ca], chain: [makeLeaf(ca, leaf)] };
}

/** A leaf that comes with its intermediate CA. Only the root is trusted. */
function sending(middle: Shape, root: Shape = {}): Layout {
  const top = makeCa(undefined, root);
  const ca = makeCa(top, middle);
  return { trusted: [top], chain: [makeLeaf(ca), ca] };
}

/** A leaf that is itself in the CA file. */
function pinned(leaf: Shape, signer?: Made): Layout {
  const made = makeLeaf(signer, leaf);
  return { trusted: [made], chain: [made] };
}

function family(arrange: (root: Made, ca: Made, leaf: Made) => Layout, shape: Shape = {}): Layout {
  const root = makeCa(undefined, shape);
  const ca = makeCa(root);
  return arrange(root, ca, makeLeaf(ca));
}

function sibling(root: Made, ca: Made): Layout {
  const other = makeCa(root);
  return { trusted: [ca], chain: [makeLeaf(other), other, root] };
}

function forged(_root: Made, ca: Made): Layout {
  const twin = makeCa(undefined, { name: ca.name, hasKeyIds: false });
  return { trusted: [ca], chain: [makeLeaf(twin, { hasKeyIds: false })] };
}

function belowPinned(shape: Shape): Layout {
  const { trusted, chain } = pinned(shape, makeCa());
  return { trusted, chain: [makeLeaf(chain[0])] };
}

/** A root without basic constraints, its reissue with them, and a leaf that fits both. */
function reissued(arrange: (old: Made, fixed: Made, leaf: Made) => Layout): Layout {
  const old = makeCa(undefined, NO_CONSTRAINTS);
  return arrange(old, makeCa(undefined, { reissues: old, serial: '01' }), makeLeaf(old));
}

/** A leaf of a root, and a CA file that `arrange` makes from that root. */
function renewed(leaf: Shape, arrange: (old: Made) => readonly Made[]): Layout {
  const old = makeCa(undefined, { serial: '07' });
  return { trusted: arrange(old), chain: [makeLeaf(old, leaf)] };
}

const NO_KEY_IDS: Shape = { hasKeyIds: false };
const OTHER_KEY_ID: Shape = { ...NO_KEY_IDS, more: [['2.5.29.14', '04025a5a']] };
const NAMES_SERIAL: Shape = { ...NO_KEY_IDS, more: [['2.5.29.35', '3003820107']] };
const EXPIRED: Shape = { days: [-9, -2] };
const NO_CONSTRAINTS: Shape = { isCa: undefined };
const UNKNOWN_CRITICAL: Shape = { more: [['1.3.6.1.4.1.32473.1', '0500', true]] };
const NETSCAPE_SERVER: Shape = { more: [['2.16.840.1.113730.1.1', '03020640']] };
const NETSCAPE_CA: Shape = { more: [['2.16.840.1.113730.1.1', '03020204']] };
const SIGNING_LEAF: Shape = { ...NO_CONSTRAINTS, usages: ['digitalSignature', 'keyCertSign'] };
const SAME: Shape = { name: 'same', hasKeyIds: false };
/** OpenSSL's security level refuses them. */
const SHORT_KEYS: readonly [Roles, RegExp] = ['none', /too (small|short)/];
/** The name under which servers are called. */
export const HOST = 'member.etcd.test';

// biome-ignore format: a table
export const CERTIFICATES: readonly Row[] = [
  ['a leaf under a root', direct({}), 'both'],
  ['an intermediate CA without its root', trusting({}), 'both'],
  ['the same, with the whole chain sent', family((root, ca, leaf) => ({ trusted: [ca], chain: [leaf, ca, root] })), 'both'],
  ['the same, under an expired root', trusting({}, {}, EXPIRED), 'both'],
  ['an intermediate CA beside its expired root', family((root, ca, leaf) => ({ trusted: [root, ca], chain: [leaf] }), EXPIRED), 'both'],
  ['a sent intermediate CA', sending({}), 'both'],
  ['a missing intermediate CA', family((root, _, leaf) => ({ trusted: [root], chain: [leaf] })), 'none'],
  ['a sibling of the trusted CA', family(sibling), 'none'],
  ['the parent of the trusted CA', family((root, ca) => ({ trusted: [ca], chain: [makeLeaf(root), root] })), 'none'],
  ['another CA with the trusted name', family(forged), 'none'],

  ['a pinned leaf', pinned({}, makeCa()), 'both'],
  ['a pinned leaf that is self-signed', pinned({}), 'both'],
  ['the same, which only signs', pinned({ usages: ['digitalSignature'] }), 'both'],
  ['a pinned leaf that has expired', pinned(EXPIRED, makeCa()), 'none'],
  ['a pinned leaf for servers', pinned({ purposes: ['server'] }, makeCa()), 'server'],
  ['a pinned leaf for any purpose', pinned({ purposes: ['any'] }), 'both'],
  ['a CA as its own leaf', pinned({ isCa: true, usages: ['keyCertSign'] }), 'both', 'none', /digitalSignature/],
  ['another leaf of a pinned leaf\'s CA', family((_, ca, leaf) => ({ trusted: [leaf], chain: [makeLeaf(ca), ca] })), 'none'],
  ['a leaf that a pinned leaf signed', belowPinned({}), 'none'],
  ['the same, without basic constraints', belowPinned(SIGNING_LEAF), 'none'],
  ['a pinned leaf that could sign so', pinned(SIGNING_LEAF), 'both', 'none', /no basic constraints/],

  ['a leaf without purposes', direct({ purposes: undefined }), 'both'],
  ['a leaf for servers', direct({ purposes: ['server'] }), 'server'],
  ['a leaf for clients', direct({ purposes: ['client'] }), 'client'],
  ['a leaf for email', direct({ purposes: ['email'] }), 'none'],
  ['a leaf for server-gated cryptography', direct({ purposes: ['gated'] }), 'none'],
  ['a leaf for any purpose', direct({ purposes: ['any'] }), 'both', 'none', /anyExtendedKeyUsage/],
  ['a leaf for any purpose and both roles', direct({ purposes: ['any', 'server', 'client'] }), 'both'],
  ['a leaf that only signs', direct({ usages: ['digitalSignature'] }), 'both'],
  ['a leaf that only enciphers keys', direct({ key: 'rsa2048', usages: ['keyEncipherment'] }), 'both', 'server', /digitalSignature/],
  ['a leaf that only enciphers data', direct({ usages: ['dataEncipherment'] }), 'both', 'none', /digitalSignature/],
  ['a leaf of the Netscape type "server"', direct(NETSCAPE_SERVER), 'both', 'server', /nsCertType/],
  ['a leaf that is a CA', direct({ isCa: true }), 'both'],
  ['a leaf of version 1', direct({ isVersion1: true }), 'client'],
  ['a leaf with the subject of its CA', direct(SAME, SAME), 'both', 'none', /same subject/],
  ['the same, with key identifiers', direct({ name: 'alike' }, { name: 'alike' }), 'both'],
  ['an expired leaf', direct(EXPIRED), 'none'],
  ['a leaf of the future', direct({ days: [2, 9] }), 'none'],
  ['a leaf with an unknown critical extension', direct(UNKNOWN_CRITICAL), 'none'],

  ['a root for servers', direct({}, { purposes: ['server'] }), 'server'],
  ['a root for any purpose', direct({}, { purposes: ['any'] }), 'both'],
  ['a trusted CA for servers', trusting({ purposes: ['server'] }), 'server'],
  ['a trusted CA for clients', trusting({ purposes: ['client'] }), 'client'],
  ['a trusted CA for email', trusting({ purposes: ['email'] }), 'none'],
  ['a sent CA for servers', sending({ purposes: ['server'] }), 'server'],
  ['a sent CA for any purpose', sending({ purposes: ['any'] }), 'both', 'none', /anyExtendedKeyUsage/],
  ['a trusted CA that has expired', trusting(EXPIRED), 'none'],
  ['a sent CA that has expired', sending(EXPIRED), 'none'],
  ['a trusted CA that may not sign', trusting({ usages: ['digitalSignature'] }), 'none'],
  ['a trusted CA without key usages', trusting({ usages: undefined }), 'both'],
  ['a trusted CA that is no CA', trusting({ isCa: false }), 'none'],
  ['a root without basic constraints', direct({}, NO_CONSTRAINTS), 'none'],
  ['the same, of the Netscape type "CA"', direct({}, { ...NO_CONSTRAINTS, ...NETSCAPE_CA, usages: undefined }), 'none'],
  ['a reissued root, with the old one sent', reissued((old, fixed, leaf) => ({ trusted: [fixed], chain: [leaf, old] })), 'both'],
  ['a reissued root after the old one', reissued((old, fixed, leaf) => ({ trusted: [old, fixed], chain: [leaf] })), 'both', 'both', /no basic constraints/],
  ['a reissued root that is only sent', reissued((old, fixed, leaf) => ({ trusted: [old], chain: [leaf, fixed] })), 'none'],
  ['a root renewed with another key identifier', renewed({}, (old) => [makeCa(undefined, { reissues: old, ...OTHER_KEY_ID })]), 'both', 'none', /was renewed/],
  ['a leaf that names the old serial of its root', renewed(NAMES_SERIAL, (old) => [makeCa(undefined, { reissues: old })]), 'both', 'none', /was renewed/],
  ['the same, with the old root trusted too', renewed(NAMES_SERIAL, (old) => [makeCa(undefined, { reissues: old }), old]), 'both'],
  ['a root after another of its name', renewed(NO_KEY_IDS, (old) => [makeCa(undefined, { name: old.name }), old]), 'both', 'none', /same name/],
  ['a sent CA without basic constraints', sending(NO_CONSTRAINTS), 'none'],
  ['a root of version 1', direct({ hasKeyIds: false }, { isVersion1: true }), 'both'],
  ['a path that is too long', sending({}, { pathLength: 0 }), 'none'],
  ['a path that is just short enough', sending({}, { pathLength: 1 }), 'both'],
  ['a name that the CA may issue', trusting({ permitted: ['etcd.test'] }), 'both'],
  ['a name that the CA may not issue', trusting({ permitted: ['other.test'] }), 'none'],
  ['a common name that the CA may not issue', trusting({ permitted: ['etcd.test'] }, { name: 'app.other.test', names: undefined }), 'client', 'none', /name constraints/],
  ['a trusted CA with an unknown critical extension', trusting(UNKNOWN_CRITICAL), 'none'],

  ['the host only as the common name', direct({ name: HOST, names: undefined }), 'client'],
  ['the same, beside an address', direct({ name: HOST, names: ['127.0.0.1'] }), 'client'],
  ['another host', direct({ names: ['other.etcd.test'] }), 'client'],
  ['the host in capitals', direct({ names: [HOST.toUpperCase()] }), 'both'],
  ['a wildcard', direct({ names: ['*.etcd.test'] }), 'both'],
  ['a wildcard for two labels', direct({ names: ['*.test'] }), 'client'],
  ['a wildcard for part of a label', direct({ names: ['mem*.etcd.test'] }), 'client'],

  ['RSA keys', direct({ key: 'rsa2048' }, { key: 'rsa2048' }), 'both'],
  ['P-521 keys', direct({ key: 'P-521' }, { key: 'P-521' }), 'both'],
  ['Ed25519 keys', direct({ key: 'ed25519' }, { key: 'ed25519' }), 'both'],
  ['a leaf with 1,024 bits', direct({ key: 'rsa1024' }), 'both', ...SHORT_KEYS],
  ['a root with 1,024 bits', direct({}, { key: 'rsa1024' }), 'both', ...SHORT_KEYS],
  ['a leaf with Ed448', direct({ key: 'ed448' }), 'none'],
  ['a leaf with an RSA-PSS key', direct({ key: 'rsa-pss' }), 'none'],
  ['a sent CA with Ed448', sending({ key: 'ed448' }), 'none'],
  ['a sent CA with secp256k1', sending({ key: 'secp256k1' }), 'none'],
  ['a leaf signed with SHA-1', direct({ hash: 'sha1' }), 'none'],
  ['a leaf signed with SHA-224', direct({ hash: 'sha224' }), 'none'],
  ['a leaf signed with RSA-PSS', direct({ salt: 32 }, { key: 'rsa2048' }), 'both'],
  ['the same, with a longer salt', direct({ salt: 64 }, { key: 'rsa2048' }), 'none'],
  ['a root signed with SHA-224', direct({}, { hash: 'sha224' }), 'both'],
  ['a root signed with SHA-1', direct({}, { hash: 'sha1' }), 'both'],
  // OpenSSL adds that CA to a member's own chain, and some versions then refuse to send it.
  ['a trusted CA signed with SHA-1', trusting({ hash: 'sha1' }), 'both', 'both', /^$|too weak/],
];
