import type { Log } from '../../contract/ports'

/** Does work that nobody waits for. Its failure goes to the log, and ends nothing else. */
export async function inBackground(log: Log, what: string, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    log.error(`Taking up ${what} failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
  }
}
