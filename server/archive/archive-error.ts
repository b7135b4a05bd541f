// Errors for an archive that is damaged, incomplete or lacks the requested data.

export class ArchiveError extends Error {
  override readonly name: string = 'ArchiveError';
}

/** A base cannot be restored. An older one may still lead to the same place. */
export class BaseError extends ArchiveError {}

/** A segment cannot be read, or does not lead to the state that the member had. */
export class SegmentError extends ArchiveError {
  readonly segment: string;

  constructor(segment: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.segment = segment;
  }
}

/** A newer release wrote the file. Not an ArchiveError, so that it is never mistaken for damage. */
export class ArchiveFormatError extends Error {
  override readonly name: string = 'ArchiveFormatError';
}
