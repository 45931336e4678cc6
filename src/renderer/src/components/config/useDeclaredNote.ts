import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSystem } from '../../composables'

/** The sentence that says where a declared thing can be changed. */
export function useDeclaredNote(): ComputedRef<string> {
  const { t } = useI18n()
  const system = useSystem()
  return computed(() => t('declared.note', { file: system.status?.configFile ?? t('declared.unnamedFile') }))
}
