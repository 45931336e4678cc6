import { computed } from 'vue'
import type { Settings } from '#contract/system'
import { useSystem, useToasts } from '../../composables'
import { tr } from '../../ui/i18n'

/** Models of the settings, each saved as it changes. */
export function useSettings() {
  const [system, toasts] = [useSystem(), useToasts()]
  async function set(part: Partial<Settings>): Promise<void> {
    const result = await system.change(part)
    if (!result.ok) toasts.fail(tr`Could not save the setting`, result.error)
  }
  const setting = <Key extends keyof Settings>(key: Key) =>
    computed({
      get: () => system.settings[key],
      set: (value: Settings[Key] | null) => {
        if (value !== null) void set({ [key]: value })
      },
    })
  const isDeclared = (field: keyof Settings): boolean => system.status?.declaredSettings?.includes(field) === true
  return { set, setting, isDeclared }
}
