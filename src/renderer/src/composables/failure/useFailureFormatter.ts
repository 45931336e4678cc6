import { useI18n } from 'vue-i18n'
import { textOf, type Failure } from '#core/base'
import { desktopApi } from '../../bridge'
import { useTranslation } from '../message/useTranslation'
import { openErrorLog } from './error-log'
import { failureDetailOf, type FailureMessage } from './messages'

/**
 * Returns a function that formats a failure in the user's language. A message without a translation, as from another
 * version, gets the text of its code, plus the English text if it contains specifics.
 */
export function useFailureFormatter(): (failure: Failure) => FailureMessage {
  const i18n = useI18n({ useScope: 'global' })
  const translate = useTranslation()
  const format = (given: Failure): FailureMessage => {
    const message = textOf(given, 'message')
    const failure = { code: given.code, message: translate(message), hint: translate(textOf(given, 'hint')) }
    if (i18n.locale.value === 'en' || typeof message !== 'string')
      return { text: failure.message, hint: failure.hint, detail: null }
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
  return (failure) => ({
    ...format(failure),
    ...(failure.code === 'internal' &&
      desktopApi() && { action: { text: i18n.t('errorLog.open'), run: openErrorLog } }),
  })
}
