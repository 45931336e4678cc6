/** Diagnoses the chosen log files, and again whenever the user corrects how they are read. */
import { computed, ref, watch } from 'vue'
import { LOG_FILE_LIMITS, withSkipped } from '#contract/log-files'
import { ok } from '#core/base'
import type { ReadLogs } from '#log-reader'
import { useConsole, useRequest } from '#renderer/composables'
import { useLogFiles, type ChosenFile } from '#renderer/composables/incidents/log-files'
import { readFiles } from './read-files'

export function useLogReport() {
  const client = useConsole()
  const chosen = useLogFiles()
  const readBytes = ref(0)
  const totalBytes = computed(() => chosen.files.reduce((sum, { file }) => sum + (file?.size ?? 0), 0))
  /** A correction does not read the files again. */
  const digested = new WeakMap<readonly ChosenFile[], ReadLogs>()

  const { run, busy, failure, value } = useRequest(async (signal) => {
    const { files, engine, timeZone, corrections } = chosen
    function diagnose(digests: ReadLogs['digests'], given: typeof corrections) {
      const input = { digests, timeZone, corrections: given, ...(engine && { engine }) }
      return client.call('logs.diagnose', input, { signal, timeoutMs: LOG_FILE_LIMITS.timeoutMs })
    }
    async function hasLog(digests: ReadLogs['digests']): Promise<boolean> {
      const result = await diagnose(digests, [])
      return result.ok || result.error.code !== 'invalid-input'
    }
    const known = digested.get(files)
    if (!known) readBytes.value = 0
    const read = known ? ok(known) : await readFiles(files, signal, (bytes) => (readBytes.value = bytes), hasLog)
    if (!read.ok) return read
    digested.set(files, read.value)
    readBytes.value = totalBytes.value
    const report = await diagnose(read.value.digests, corrections)
    return report.ok ? ok(withSkipped(report.value, read.value.skipped)) : report
  })
  watch(
    () => [chosen.files, chosen.engine, chosen.timeZone, chosen.corrections],
    () => {
      value.value = null
      if (chosen.files.length > 0) void run()
    },
    { immediate: true },
  )
  return { busy, failure, report: value, readBytes, totalBytes }
}
