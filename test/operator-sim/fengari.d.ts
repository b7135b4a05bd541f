// The part of fengari, a Lua interpreter without types, that argocd.slow.test.ts uses.
declare module 'fengari' {
  type State = object;
  const fengari: {
    to_luastring(text: string): Uint8Array;
    readonly lua: {
      lua_tojsstring(state: State, index: number): string;
    };
    readonly lauxlib: {
      luaL_newstate(): State;
      /** Not 0 after an error, whose text is on the stack then. */
      luaL_dostring(state: State, source: Uint8Array): number;
    };
    readonly lualib: { luaL_openlibs(state: State): void };
  };
  // biome-ignore lint/style/noDefaultExport: that is how Node imports a CommonJS package
  export default fengari;
}
