import { useI18n } from 'vue-i18n'
import { isEngineRule } from '../../../../core/observe'
import { useSentence } from '../../composables'

/** What a rule is called and what it is for, whether Quorate or an engine brings it. */
export function useRuleWords(): Record<'title' | 'hint', (code: string) => string> {
  const { t } = useI18n()
  const say = useSentence()
  return {
    title: (code) => (isEngineRule(code) ? say({ key: `rule.${code}`, parameters: {} }) : t(`alerts.codes.${code}`)),
    hint: (code) =>
      isEngineRule(code) ? say({ key: `cause.${code}`, parameters: {} }) : t(`alerts.codeHints.${code}`),
  }
}
