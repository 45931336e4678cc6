import { useI18n } from 'vue-i18n'
import { textOf, type Failure } from '#core/base'
import type { FailureMessage } from '../failure/messages'
import { useFailureFormatter } from '../failure/useFailureFormatter'
import { useTranslation } from '../message/useTranslation'

/** Like `useFailureFormatter`, for failures to connect to a site, whose codes mean something else for a cluster. */
export function useSiteFailure(): (failure: Failure) => FailureMessage {
  const [i18n, describe] = [useI18n({ useScope: 'global' }), useFailureFormatter()]
  const translate = useTranslation()
  return (failure) => {
    const key = `sites.failures.${failure.code}`
    return i18n.locale.value === 'en' || !i18n.te(key)
      ? describe(failure)
      : { text: i18n.t(key), hint: '', detail: translate(textOf(failure, 'message')) }
  }
}
