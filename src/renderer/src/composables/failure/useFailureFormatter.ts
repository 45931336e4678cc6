import { textOf, type Failure } from '#core/base'
import { desktopApi } from '../../bridge'
import { findLabel, locale, tr, translate } from '../../ui/i18n'
import { openErrorLog } from './error-log'
import { FAILURE_HINTS, FAILURE_TEXTS } from './labels'
import { failureDetailOf, type FailureMessage } from './messages'

/**
 * Returns a function that formats a failure in the user's language. A message without a translation, as from another
 * version, gets the text of its code, plus the English text if it contains specifics.
 */
export function useFailureFormatter(): (failure: Failure) => FailureMessage {
  const format = (given: Failure): FailureMessage => {
    const message = textOf(given, 'message')
    const failure = { code: given.code, message: translate(message), hint: translate(textOf(given, 'hint')) }
    if (locale.value === 'en' || typeof message !== 'string')
      return { text: failure.message, hint: failure.hint, detail: null }
    const text = findLabel(FAILURE_TEXTS, failure.code)
    if (text === undefined) {
      return {
        text: tr`The operation failed.`,
        hint: '',
        detail: [failure.message, failure.hint].filter(Boolean).join(' '),
      }
    }
    return { text, hint: findLabel(FAILURE_HINTS, failure.code) ?? '', detail: failureDetailOf(failure) }
  }
  return (failure) => ({
    ...format(failure),
    ...(failure.code === 'internal' && desktopApi() && { action: { text: tr`Open the log`, run: openErrorLog } }),
  })
}
