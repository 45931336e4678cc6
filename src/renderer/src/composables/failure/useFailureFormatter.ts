import { useI18n } from 'vue-i18n'
import type { Failure } from '../../../../core/base'
import { failureDetailOf, type FailureMessage } from './messages'

/**
 * Returns a function that formats a failure in the user's language. English uses the service's own message; other
 * languages use one message per code, plus the English text if it contains specifics.
 */
export function useFailureFormatter(): (failure: Failure) => FailureMessage {
  const i18n = useI18n({ useScope: 'global' })
  return (failure) => {
    if (i18n.locale.value === 'en') return { text: failure.message, hint: failure.hint ?? '', detail: null }
    if (!i18n.te(`failures.${failure.code}.text`)) {
      return {
        text: i18n.t('failures.other.text'),
        hint: '',
        detail: [failure.message, failure.hint].filter(Boolean).join(' '),
      }
    }
    return {
      text: i18n.t(`failures.${failure.code}.text`),
      hint: i18n.t(`failures.${failure.code}.hint`),
      detail: failureDetailOf(failure),
    }
  }
}
