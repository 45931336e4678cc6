/** How a node with several logs tells that one of them does not open. */
import type { Failure } from '#core/base'
import type { OpenFailureCode } from '../wal'

/** Says in which group the damage is: the files of all logs have the same names. */
export const inGroup = <Code extends OpenFailureCode>(group: string, failure: Failure<Code>): Failure<Code> =>
  failure.code === 'corrupt' ? { ...failure, message: `In ${group}: ${failure.message}` } : failure

/** For a log inside a folder that is known to be the node's own: another log in its place is damage. */
export const foreignAsDamage = (failure: Failure<OpenFailureCode>): Failure<OpenFailureCode> =>
  failure.code === 'wrong-folder'
    ? { code: 'corrupt', message: failure.message, hint: 'Put the right folder back, or rebuild the member.' }
    : failure
