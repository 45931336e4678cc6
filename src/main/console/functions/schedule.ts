/** Cron schedules, in the console's time zone. */
import { Cron } from 'croner'
import { t, type Text } from '#core/base'

export function scheduleMistake(pattern: string): Text | null {
  const example = t`Specify five fields, such as "0 3 * * *", or six fields, where the first is seconds.`
  try {
    // The library takes a text with a colon for a single date.
    if (!pattern.includes(':') && new Cron(pattern).nextRun() !== null) return null
    return t`This schedule has no future run times. ${example}`
  } catch {
    return t`This is not a cron schedule. ${example}`
  }
}

/** Returns the function that stops it. */
export function startSchedule(pattern: string, onTime: () => void): () => void {
  const job = new Cron(pattern, { unref: true }, onTime)
  return () => job.stop()
}
