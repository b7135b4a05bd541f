// Helpers for the tests of users and roles: a store in memory, and fake tokens.

import { utf8Bytes } from '../../lib/base/bytes.ts';
import { Access } from '../../server/auth/access.ts';
import { AuthStore } from '../../server/auth/auth-store.ts';
import { type Permission, PermissionType, type TokenKeeper } from '../../server/auth/types.ts';
import { SimBackend } from '../sim/sim-backend.ts';

export const NO_PASSWORD = { password: '', hashedPassword: '' };

/** Tokens that write down what the store tells them. */
export class ToldTokens implements TokenKeeper {
  readonly told: string[] = [];

  assign({ name, simpleToken, index }: Parameters<TokenKeeper['assign']>[0]): string {
    this.told.push(`assign ${name}`);
    return `${simpleToken}.${index}`;
  }

  dropUser(name: string): void {
    this.told.push(`drop ${name}`);
  }

  enable(): void {
    this.told.push('enable');
  }

  disable(): void {
    this.told.push('disable');
  }
}

export class AuthWorld {
  readonly backend: SimBackend = new SimBackend();
  readonly tokens: ToldTokens = new ToldTokens();
  readonly store: AuthStore = new AuthStore(this.backend, this.tokens);
  readonly access: Access = new Access(this.store);

  /** The user root with its role, and authentication switched on. */
  enable(): void {
    this.store.addUser('root', NO_PASSWORD, undefined);
    this.store.grantRole('root', 'root');
    this.store.enable();
  }

  /** A user with a role of the same name that may do this. */
  addUser(name: string, ...permissions: readonly Permission[]): void {
    this.store.addUser(name, NO_PASSWORD, undefined);
    this.store.addRole(name);
    for (const permission of permissions) this.store.grantPermission(name, permission);
    this.store.grantRole(name, name);
  }
}

export function permissionOf(
  type: keyof typeof PermissionType,
  key: string,
  rangeEnd = '',
): Permission {
  return {
    permType: PermissionType[type],
    key: utf8Bytes(key),
    rangeEnd: utf8Bytes(rangeEnd),
  };
}
