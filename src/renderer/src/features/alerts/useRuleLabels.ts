import { isEngineRule, sharedRule } from '#core/observe'
import { useMessageFormatter } from '../../composables'
import { translate } from '../../ui/i18n'

/** Returns the localized title and description of a rule, whether it is shared or defined by an engine. */
export function useRuleLabels(): Record<'title' | 'hint', (code: string) => string> {
  const formatMessage = useMessageFormatter()
  const label =
    (field: 'title' | 'description', enginePrefix: string) =>
    (code: string): string => {
      const rule = sharedRule(code)
      if (rule) return translate(rule[field])
      return isEngineRule(code) ? formatMessage({ key: `${enginePrefix}.${code}`, parameters: {} }) : code
    }
  return { title: label('title', 'rule'), hint: label('description', 'cause') }
}
