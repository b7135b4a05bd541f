// Reads the code of an etcd error without depending on its class.

/** For example "memberNotFound"; empty for errors without a code. */
export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}
