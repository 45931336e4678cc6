/** The key `settings`. */
import * as v from 'valibot'
import { messageWithHint } from '#contract/failure'
import { saying } from '#contract/issues'
import { HISTORY_SIZE_RULE, isHistorySize, parsePollInterval, pollSettings, settingsSchema } from '#contract/system'
import { marked } from '#contract/marks'
import { t, TextError, UNIT_MS } from '#core/base'
import { postQuantumFailure } from '#trust/key-exchange'
import { converting, duration, optional } from './fields'

export const settingsSection = v.pipe(
  v.strictObject({
    pollInterval: optional(
      v.pipe(
        marked(v.union([v.string(), v.number()], saying(t`Specify a duration, such as 30s.`)), 'audited'),
        converting((given: string | number) => {
          const parsed = parsePollInterval(String(given))
          return parsed.ok ? parsed.value : new TextError(messageWithHint(parsed.error))
        }),
      ),
      'How often each member is polled. Default: auto, which is 500ms, and 2s for a quiet cluster.',
    ),
    retention: optional(
      duration({ stepMs: UNIT_MS.d, maxMs: 730 * UNIT_MS.d }),
      'How long the history is kept, in whole days. Default: 30d.',
    ),
    historySize: optional(
      v.pipe(
        marked(v.union([v.string(), v.number()], saying(HISTORY_SIZE_RULE)), 'audited'),
        converting((size: string | number) =>
          isHistorySize(String(size)) ? String(size) : new TextError(HISTORY_SIZE_RULE),
        ),
      ),
      'The size of the history, such as 20G, above which its oldest metrics are deleted. Default: no limit.',
    ),
    language: optional(settingsSchema.entries.language, 'The language of the window and of notifications.'),
    requirePostQuantum: optional(
      v.pipe(
        v.boolean(),
        converting((isRequired: boolean) => {
          const unmet = postQuantumFailure(isRequired)
          return unmet === null ? isRequired : new TextError(messageWithHint(unmet))
        }),
      ),
      "Quorate's own TLS accepts only the key exchange X25519MLKEM768. Default: false.",
    ),
  }),
  v.transform(({ pollInterval, retention, ...rest }) => ({
    ...rest,
    ...(pollInterval !== undefined && pollSettings(pollInterval)),
    ...(retention !== undefined && { retentionDays: retention / UNIT_MS.d }),
  })),
)
