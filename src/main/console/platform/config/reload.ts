/** Reloads the configuration file. An invalid one changes nothing, and raises an alert until a valid one is loaded. */
import type { Log } from '../../../../contract/ports'
import type { Config } from '../../../config'
import type { Health } from '../../alerting/health'
import type { Notices } from '../system'

const CODE = 'config-invalid'
const MISTAKES_LOGGED_MAX = 20

export interface ReloadPorts {
  /** Undefined if the console has none. */
  readonly file: string | undefined
  readonly log: Log
  readonly notices: Notices
  readonly health: Pick<Health, 'setConsoleIssue'>
  readonly apply: (config: Config) => Promise<void>
}

async function reload({ file, log, notices, health, apply }: ReloadPorts): Promise<Config | null> {
  if (file === undefined) return null
  const { loadConfig, formatMistake } = await import('../../../config')
  const loaded = await loadConfig(file)
  if (loaded.ok) {
    await apply(loaded.value)
    notices.withdraw(CODE)
    health.setConsoleIssue(CODE, null)
    return loaded.value
  }
  const { mistakes } = loaded
  log.error(`${file} is invalid, so the running configuration stays in force.`)
  for (const mistake of mistakes.slice(0, MISTAKES_LOGGED_MAX)) log.error(formatMistake(file, mistake))
  // The mistakes themselves may name clusters that a viewer or a receiver must not see.
  const line = mistakes[0]?.line ?? null
  const sentence =
    line === null
      ? { key: 'notice.config-unreadable', parameters: { file } }
      : { key: 'notice.config-invalid', parameters: { file, line } }
  notices.raise(CODE, 'critical', sentence.key, sentence.parameters, false)
  health.setConsoleIssue(CODE, {
    severity: 'critical',
    sentence,
    cause: 'cause.config-invalid',
    advice: 'advice.config-invalid',
  })
  return null
}

/** Returns a function that reloads, after any reload in progress. It yields null if the file is invalid. */
export function createReloader(ports: ReloadPorts): () => Promise<Config | null> {
  let last: Promise<unknown> = Promise.resolve()
  return () => {
    const next = last.then(() => reload(ports))
    last = next.catch(() => undefined)
    return next
  }
}
