// The schema of metav1.Condition.
import { record, type Schema, text, whole } from './schema.ts';

export const CONDITION_SCHEMA: Schema = record(
  'A condition.',
  {
    type: text('Kind of condition.', { maxLength: 64 }),
    status: text('Status of the condition.', { enum: ['True', 'False', 'Unknown'] }),
    observedGeneration: { ...whole('Generation that the condition is based on.'), format: 'int64' },
    lastTransitionTime: {
      type: 'string',
      format: 'date-time',
      description: 'When status changed.',
    },
    reason: text('Machine-readable reason, from the documented table.', { maxLength: 128 }),
    message: text('Human-readable message.', { maxLength: 32_768 }),
  },
  { required: ['type', 'status', 'lastTransitionTime', 'reason', 'message'] },
);
