/** Adjusts the error when one of a node's several logs fails to open. */
import type { Failure } from '#core/base'
import type { OpenFailureCode } from '../wal'

/** Names the corrupt group, because all logs use the same file names. */
export const inGroup = <Code extends OpenFailureCode>(group: string, failure: Failure<Code>): Failure<Code> =>
  failure.code === 'corrupt' ? { ...failure, message: `In ${group}: ${failure.message}` } : failure

/** Inside a directory that is known to be the node's, a log with another identity is corruption, not a wrong path. */
export const foreignAsCorrupt = (failure: Failure<OpenFailureCode>): Failure<OpenFailureCode> =>
  failure.code === 'wrong-folder'
    ? { code: 'corrupt', message: failure.message, hint: 'Put the right folder back, or rebuild the member.' }
    : failure
