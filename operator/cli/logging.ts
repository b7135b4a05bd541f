// Writes log lines synchronously to standard error, as one JSON object each.
import { pino } from 'pino';
import { LogOutput } from '../../lib/process/log-output.ts';
import type { Log } from '../kube/log.ts';

export function openLog(level: string): Log {
  const logger = pino(
    {
      level,
      messageKey: 'msg',
      base: null,
      formatters: { level: (label) => ({ level: label }) },
      timestamp: () => `,"ts":"${new Date().toISOString()}"`,
    },
    new LogOutput(2),
  );
  return (at, message, fields = {}) => {
    logger[at](fields, message);
  };
}
