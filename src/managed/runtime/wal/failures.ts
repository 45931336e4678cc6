/** The errors of the write-ahead log, with their messages and hints. */
import { bySurface, fail, joined, t, type Failure, type Result, type Text } from '#core/base'
import type { StorageFailureCode } from '../ports'

/** Why a log could not be opened. */
export type OpenFailureCode = StorageFailureCode | 'wrong-folder' | 'in-use'

/** Maps a system error to a failure code, with a hint for the operator. */
export function storageFailure(error: unknown, action: Text): Failure<'no-space' | 'disk-failed'> {
  const code = errorCode(error)
  if (code === 'ENOSPC' || code === 'EDQUOT') {
    return fail(
      'no-space',
      t`There is no space left on the disk (${action}: ${code}).`,
      t`Free space on the disk that holds the data folder, then start the node again. Nothing acknowledged was lost.`,
    ).error
  }
  return fail(
    'disk-failed',
    t`The disk refused (${action}: ${code}).`,
    t`Check the disk and the permissions of the data folder, then start the node again; it reads back what is durable.`,
  ).error
}

export const corrupt = (where: string, what: Text): Result<never, 'corrupt'> =>
  fail(
    'corrupt',
    t`The log is damaged: ${what} (${where}).`,
    joined(
      t`Acknowledged writes may be missing on this member.`,
      bySurface(
        'Rebuild it from the others (`quorate cluster member rebuild`), which removes its folder: copy that first if you want to look into it.',
        t`Rebuild it from the others, which removes its folder: copy that first if you want to look into it.`,
      ),
    ),
  )

/** The log was replaced by an older copy. `marks` is the directory of the durability marks that prove it. */
export const olderCopy = (message: Text, marks: string): Result<never, 'corrupt'> =>
  fail(
    'corrupt',
    message,
    t`Put the newest folder back, or rebuild the member. To start this copy and risk acknowledged writes, remove ${marks}.`,
  )

export function errorCode(error: unknown): string {
  if (error instanceof Error && 'code' in error && typeof error.code === 'string') return error.code
  return error instanceof Error ? error.message : String(error)
}
