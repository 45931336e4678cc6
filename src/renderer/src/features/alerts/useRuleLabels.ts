import { useI18n } from 'vue-i18n'
import { isEngineRule } from '../../../../core/observe'
import { useMessageFormatter } from '../../composables'

/** Returns the localized title and description of a rule, whether it is built in or defined by an engine. */
export function useRuleLabels(): Record<'title' | 'hint', (code: string) => string> {
  const { t } = useI18n()
  const formatMessage = useMessageFormatter()
  return {
    title: (code) =>
      isEngineRule(code) ? formatMessage({ key: `rule.${code}`, parameters: {} }) : t(`alerts.codes.${code}`),
    hint: (code) =>
      isEngineRule(code) ? formatMessage({ key: `cause.${code}`, parameters: {} }) : t(`alerts.codeHints.${code}`),
  }
}
