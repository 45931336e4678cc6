import { useFormat } from '../../composables'
import { OPTION_WAY_LABELS } from '../../composables/labels/managed'
import { findLabel, tr } from '../../ui/i18n'
import type { DisplayValue } from './options'

/** Returns a function that formats an option value in the user's language. */
export function useOptionText(): (value: DisplayValue) => string {
  const format = useFormat()
  const milliseconds = (value: number): string => `${format.value.number(value)} ${tr`ms`}`
  return (shown) => {
    switch (shown.kind) {
      case 'choice':
        return findLabel(OPTION_WAY_LABELS, shown.value) ?? shown.value
      case 'switch':
        return shown.value ? tr`On` : tr`Off`
      case 'members':
        return shown.value.length === 0 ? tr.context('options')`None` : shown.value.join(', ')
      case 'entries':
        return `${format.value.number(shown.value)} ${tr`entries`}`
      case 'quorum':
        return shown.value === 0 ? tr`Majority` : format.value.number(shown.value)
      case 'bytes':
        return format.value.bytes(shown.value)
      case 'milliseconds':
        return milliseconds(shown.value)
      case 'range':
        return tr`${format.value.number(shown.fromMs)} to ${milliseconds(shown.toMs)}`
    }
  }
}
