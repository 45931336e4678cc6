/** The key `settings`. */
import * as v from 'valibot'
import { settingsSchema } from '../../contract/system'
import { UNIT_MS } from '../../core/base'
import { postQuantumFailure } from '../../runtime/trust'
import { converting, duration, optional } from './fields'

export const settingsSection = v.pipe(
  v.strictObject({
    pollInterval: optional(
      duration({ minMs: 200, maxMs: UNIT_MS.min }),
      'How often each member is polled. Default: 500ms.',
    ),
    retention: optional(
      duration({ stepMs: UNIT_MS.d, maxMs: 730 * UNIT_MS.d }),
      'How long the history is kept, in whole days. Default: 30d.',
    ),
    language: optional(settingsSchema.entries.language, 'The language of the window and of notifications.'),
    requirePostQuantum: optional(
      v.pipe(
        v.boolean(),
        converting((isRequired: boolean) => {
          const unmet = postQuantumFailure(isRequired)
          return unmet === null ? isRequired : new Error(`${unmet.message} ${unmet.hint ?? ''}`)
        }),
      ),
      "Quorate's own TLS accepts only the key exchange X25519MLKEM768. Default: false.",
    ),
  }),
  v.transform(({ pollInterval, retention, ...rest }) => ({
    ...rest,
    ...(pollInterval !== undefined && { pollIntervalMs: pollInterval }),
    ...(retention !== undefined && { retentionDays: retention / UNIT_MS.d }),
  })),
)
