import type { Finding } from '#contract/doctor'
import { DOCTOR_MESSAGES } from '#contract/doctor-messages'
import type { LocalizedMessage } from '#core/observe'

/** The remedy is the message `KEY.remedy`, if there is one. */
export const finding = (
  check: Finding['check'],
  status: Finding['status'],
  key: keyof typeof DOCTOR_MESSAGES,
  parameters: LocalizedMessage['parameters'] = {},
  subject: string | null = null,
): Finding => ({
  check,
  subject,
  status,
  sentence: { key, parameters },
  remedy: `${key}.remedy` in DOCTOR_MESSAGES ? { key: `${key}.remedy`, parameters } : null,
})
