// The log interface of this folder. The composition root provides the output.

import { messageOf } from '../../lib/base/message-of.ts';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type Log = (
  level: LogLevel,
  message: string,
  fields?: Readonly<Record<string, unknown>>,
) => void;

/** The message of any thrown value. */
export function errorText(error: unknown): string {
  return messageOf(error);
}
