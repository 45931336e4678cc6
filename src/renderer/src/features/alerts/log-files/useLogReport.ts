/** Diagnoses the chosen log files, and again whenever the user corrects how they are read. */
import { computed, ref, watch } from 'vue'
import { LOG_FILE_LIMITS } from '#contract/log-files'
import { useConsole, useRequest } from '#renderer/composables'
import { useLogFiles } from '#renderer/composables/incidents/log-files'
import { readFiles } from './read-files'

export function useLogReport() {
  const client = useConsole()
  const chosen = useLogFiles()
  const readBytes = ref(0)
  const totalBytes = computed(() => chosen.files.reduce((sum, { size }) => sum + size, 0))
  const { run, busy, failure, value } = useRequest(async (signal) => {
    readBytes.value = 0
    const digests = await readFiles(chosen.files, signal, (bytes) => (readBytes.value += bytes))
    if (!digests.ok) return digests
    const { engine, timeZone } = chosen
    const input = { digests: digests.value, timeZone, ...(engine && { engine }) }
    return client.call('logs.diagnose', input, { signal, timeoutMs: LOG_FILE_LIMITS.timeoutMs })
  })
  watch([() => chosen.files, () => chosen.engine, () => chosen.timeZone], () => chosen.files.length > 0 && run(), {
    immediate: true,
  })
  return { busy, failure, report: value, readBytes, totalBytes }
}
