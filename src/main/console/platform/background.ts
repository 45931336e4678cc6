import type { Log } from '#contract/ports'

/** Runs a task that nothing awaits. A failure is logged and affects nothing else. */
export async function runInBackground(log: Log, what: string, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    log.error(`Resuming ${what} failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
  }
}
