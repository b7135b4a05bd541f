// Locates the worker scripts. The code may run from source or compiled, so they use this file's
// extension.

const EXTENSION: string = import.meta.url.slice(import.meta.url.lastIndexOf('.'));

export function threadScript(name: string): URL {
  return new URL(`./${name}${EXTENSION}`, import.meta.url);
}
