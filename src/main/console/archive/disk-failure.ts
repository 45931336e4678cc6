import { errorCode, fail, type Result } from '#core/base'
import { isDiskFull } from '../platform/data-directory/durable-files'

/** Describes an exception of the file system or of SQLite. `outcome` starts the sentence. */
export function diskFailure(outcome: string, error: unknown): Result<never> {
  const code = errorCode(error)
  if (code === 'ABORT_ERR') return fail('cancelled', `${outcome}: the command was interrupted.`)
  if (isDiskFull(error) || code === 'SQLITE_FULL')
    return fail('no-space', `${outcome}: the disk is full.`, 'Free some space and try again.')
  return fail(
    'write-failed',
    `${outcome}: ${code.startsWith('SQLITE') ? 'the history cannot be copied: ' : ''}${error instanceof Error ? error.message : String(error)}.`,
    'Check the paths and their permissions, and run this as the user of the console.',
  )
}
