// Plans the calls that give a role exactly one type of permission for a range of keys.
//
// etcd: a grant replaces only the first permission with its key, and otherwise adds another beside
// the earlier one (RoleGrantPermission in server/auth/store.go). The earlier one must then be
// revoked. So that a right that stays does not lapse meanwhile, which would end the role's watches,
// temporary permissions cover the same keys under other bounds.

/** The strings have one character for each byte. */
export interface Grant {
  readonly key: string;
  readonly rangeEnd: string;
  /** 0 is read, 1 is write, 2 is both. */
  readonly permType: number;
}

export interface GrantStep extends Grant {
  readonly action: 'grant' | 'revoke';
}

const READ_WRITE = 2;
/** Where a range is split in two. It shows the origin of what an interrupted change left behind. */
const SPLIT = '(temporary)';

/**
 * `held` is the role's list in the server's order. No step gives a right that was neither held nor
 * wanted, and planning again after any step completes the change.
 */
export function grantSteps(held: readonly Grant[], wanted: Grant): readonly GrantStep[] {
  const { permType } = wanted;
  const same = held.filter((each) => hasSameRange(each, wanted));
  const replaced = held.find(({ key }) => key === wanted.key);
  const covers = coversOf(wanted);
  const left = covers.filter((cover) => held.some((each) => hasSameRange(each, cover)));
  const mustRevoke =
    permType !== READ_WRITE && same.some((each) => each !== replaced && each.permType !== permType);
  if (!mustRevoke) {
    const isGranted = same.length > 0 && same.every((each) => each.permType === permType);
    const grants = isGranted && left.length > 0 ? [] : [wanted];
    return [...steps('grant', grants), ...steps('revoke', left)];
  }
  const rightStays = same.some(
    (each) => each.permType === permType || each.permType === READ_WRITE,
  );
  const added = rightStays ? covers.filter((cover) => !left.includes(cover)) : [];
  return [
    ...steps('grant', added),
    ...steps('revoke', [wanted]),
    ...steps('grant', [wanted]),
    ...steps('revoke', [...added, ...left]),
  ];
}

/** The same keys under other bounds; none for a range that is too narrow to be split. */
function coversOf(grant: Grant): readonly Grant[] {
  const { key, rangeEnd } = grant;
  if (rangeEnd === '') return [{ ...grant, rangeEnd: `${key}\0` }];
  const middle = key + SPLIT;
  if (rangeEnd !== '\0' && rangeEnd <= middle) return [];
  return [
    { ...grant, rangeEnd: middle },
    { ...grant, key: middle },
  ];
}

function steps(action: GrantStep['action'], grants: readonly Grant[]): readonly GrantStep[] {
  return grants.map((grant) => ({ ...grant, action }));
}

function hasSameRange(a: Grant, b: Grant): boolean {
  return a.key === b.key && a.rangeEnd === b.rangeEnd;
}
