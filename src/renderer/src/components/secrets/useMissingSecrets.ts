import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { MissingSecrets } from '#contract/secrets'
import { useConsole } from '../../composables'

/** Shared by the banner and by plans, so that passwords entered in one place disappear from the other. */
export const useMissingSecrets = defineStore('missing-secrets', () => {
  const client = useConsole()
  const list = shallowRef<readonly MissingSecrets[]>([])
  async function load(): Promise<void> {
    const listed = await client.call('secrets.missing', {})
    list.value = listed.ok ? listed.value : []
  }
  return { list, load }
})
