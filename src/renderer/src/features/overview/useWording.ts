import { computed, type ComputedRef } from 'vue'
import type { Wording } from '#contract/report/tables'
import { useFormat, useMessageFormatter } from '../../composables'

/** Words a report in the window's language. */
export function useWording(): ComputedRef<Wording> {
  const [format, message] = [useFormat(), useMessageFormatter()]
  return computed(() => ({
    language: format.value.locale === 'zh-CN' ? 'zh-CN' : 'en',
    message,
    duration: format.value.span,
  }))
}
