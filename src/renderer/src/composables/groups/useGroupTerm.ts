import { useI18n } from 'vue-i18n'
import type { GroupOverview } from '#core/observe'

/** Translates a key below `groups`, in the terms of a group with in-sync replicas where it has its own. */
export function useGroupTerm(): (key: string, group: GroupOverview | undefined) => string {
  const i18n = useI18n()
  return (key, group) => {
    const own = group?.isr && `groups.${group.kind}.${key}`
    return i18n.t(own && i18n.te(own) ? own : `groups.${key}`)
  }
}
