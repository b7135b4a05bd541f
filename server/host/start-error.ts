// The error for a start that fails because of the disk, configuration or addresses.

/** The message is for the person who started the member. */
export class StartError extends Error {
  override readonly name: string = 'StartError';
}
