import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import type { Settings } from '../../../contract/system'

/** Storage for the settings. A data directory document satisfies it. */
export interface SettingsDocument {
  get(): Settings
  set(settings: Settings): Result<null, string>
}

export type SettingsStore = ReturnType<typeof createSettings>

export function createSettings(document: SettingsDocument, onChange: (settings: Settings) => void) {
  return {
    get: (): Settings => document.get(),
    /** Updates the settings. Omitted or undefined fields stay unchanged. */
    change: (change: { readonly [Field in keyof Settings]?: Settings[Field] | undefined }): Result<
      Settings,
      'internal'
    > => {
      const given = Object.entries(change).filter(([, value]) => value !== undefined)
      const settings: Settings = { ...document.get(), ...(Object.fromEntries(given) as Partial<Settings>) }
      const written = document.set(settings)
      if (!written.ok) return fail('internal', written.error.message, written.error.hint)
      onChange(settings)
      return ok(settings)
    },
  }
}
