// Loads the native bcrypt package on first use, since most members never handle a password.

/** The functions that we use. The package is missing on platforms without a binary. */
export interface Bcrypt {
  genSalt(cost: number, minorVersion: 'a' | 'b'): Promise<string>;
  hash(password: string, salt: string): Promise<string>;
  compare(password: string, hash: string): Promise<boolean>;
}

/** Not a literal in the import, so that a member still runs without the package. */
const PACKAGE: string = 'bcrypt';

let loading: Promise<Bcrypt> | undefined;

/** Rejects with a short explanation if bcrypt is unavailable. */
export function loadBcrypt(name: string = PACKAGE): Promise<Bcrypt> {
  if (name !== PACKAGE) return load(name);
  loading ??= load(name);
  return loading;
}

async function load(name: string): Promise<Bcrypt> {
  try {
    const { default: bcrypt }: { readonly default: Bcrypt } = await import(name);
    return bcrypt;
  } catch (cause) {
    const platform = `${process.platform} ${process.arch}`;
    const message = `passwords are not available: the package ${name} has no binary for ${platform}`;
    throw new Error(`${message}, or is not installed`, { cause });
  }
}
