// Renames a corrupt log's segments so that a new log can be created. They are kept for inspection.
import { type FileSystem, syncDirectory } from '../file-system.ts';
import { NODE_FILE_SYSTEM } from '../node-file-system.ts';
import { parseSegmentName } from './segment-name.ts';

/** Does nothing where there is no log. */
export function setLogAside(directory: string, fileSystem: FileSystem = NODE_FILE_SYSTEM): void {
  if (!fileSystem.exists(directory)) return;
  const names = fileSystem.list(directory);
  const segments = names.filter((name) => parseSegmentName(name) !== undefined);
  const endings = [...numberedEndings(names.length + 1)];
  // Pick a suffix that no earlier log has used.
  const ending = endings.find((one) => !names.some((name) => name.endsWith(one)));
  // Newest first, so that a crash leaves an incomplete log, which is also unusable.
  for (const name of segments.toReversed()) {
    fileSystem.rename(`${directory}/${name}`, `${directory}/${name}${ending}`);
  }
  syncDirectory(fileSystem, directory);
}

function* numberedEndings(count: number): Generator<string> {
  for (let i = 1; i <= count; i++) yield `.${i}.broken`;
}
