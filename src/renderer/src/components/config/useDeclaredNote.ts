import { computed, type ComputedRef } from 'vue'
import { useSystem } from '../../composables'
import { tr } from '../../ui/i18n'

/** The sentence that says where a declared thing can be changed. */
export function useDeclaredNote(): ComputedRef<string> {
  const system = useSystem()
  return computed(
    () =>
      tr`Declared in ${system.status?.configFile ?? tr`the configuration file`}. To change it, edit that file and reload the server.`,
  )
}
