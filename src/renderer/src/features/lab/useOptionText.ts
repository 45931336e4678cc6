import { useI18n } from 'vue-i18n'
import { useFormat } from '../../composables'
import type { DisplayValue } from './options'

/** Returns a function that formats an option value in the user's language. */
export function useOptionText(): (value: DisplayValue) => string {
  const { t } = useI18n({ useScope: 'global' })
  const format = useFormat()
  const milliseconds = (value: number): string => `${format.value.number(value)} ${t('ui.units.ms')}`
  return (shown) => {
    switch (shown.kind) {
      case 'choice':
        return t(`options.ways.${shown.value}`)
      case 'switch':
        return t(shown.value ? 'options.on' : 'options.off')
      case 'members':
        return shown.value.length === 0 ? t('options.nobody') : shown.value.join(', ')
      case 'entries':
        return `${format.value.number(shown.value)} ${t('options.units.entries')}`
      case 'quorum':
        return shown.value === 0 ? t('options.majority') : format.value.number(shown.value)
      case 'bytes':
        return format.value.bytes(shown.value)
      case 'milliseconds':
        return milliseconds(shown.value)
      case 'range':
        return t('options.range', { from: format.value.number(shown.fromMs), to: milliseconds(shown.toMs) })
    }
  }
}
