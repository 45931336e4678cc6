import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import { ok, type Result } from '#core/base'
import {
  isPersonal,
  SETTINGS_DEFAULTS,
  type PersonalSettings,
  type Settings,
  type SystemStatus,
} from '#contract/system'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'
import { useAccess } from './access'

const STORAGE_KEY = 'quorate.personal'

function loadPersonal(): PersonalSettings {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}')
    return isPersonal(stored) ? stored : {}
  } catch {
    return {}
  }
}

/** The console's status and the user's settings. */
export const useSystem = defineStore('system', () => {
  const client = useConsole()
  const status = shallowRef<SystemStatus | null>(null)
  const access = useAccess()
  const shared = shallowRef<Settings>(SETTINGS_DEFAULTS)
  const personal = shallowRef(loadPersonal())
  const settings = computed(() => (access.identity?.isSignedIn ? { ...shared.value, ...personal.value } : shared.value))
  const settingsLoaded = shallowRef(false)

  async function load(): Promise<void> {
    const result = await client.call('system.settings', {})
    if (!result.ok) return
    shared.value = result.value
    settingsLoaded.value = true
  }
  /** Applies settings optimistically; rolls them back if the console rejects them. */
  async function change(part: Partial<Settings>): Promise<Result<Settings>> {
    if (access.identity?.isSignedIn && isPersonal(part)) return changePersonal(part)
    const before = shared.value
    shared.value = { ...before, ...part }
    const result = await client.call('system.setSettings', part)
    shared.value = result.ok ? result.value : before
    return result
  }
  function changePersonal(part: PersonalSettings): Result<Settings> {
    personal.value = { ...personal.value, ...part }
    try {
      localStorage.setItem(STORAGE_KEY, JSON.stringify(personal.value))
    } catch {
      // The choice then lasts until the page closes.
    }
    return ok(settings.value)
  }
  const dismiss = (noticeId: string): Promise<Result<null>> => client.call('system.dismiss', { noticeId })

  useStream('system.watch', {}, (next) => {
    status.value = next
    if (!settingsLoaded.value) void load()
  })
  return { status, settings, settingsLoaded, change, dismiss }
})
