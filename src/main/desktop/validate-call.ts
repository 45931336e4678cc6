/** Validates a call from a page: checks the sender and parses the input before the handler runs. */
import type { WebContents } from 'electron'
import { safeParse } from 'valibot'
import { fail, t } from '#core/base'
import type { Result } from '#core/base'
import { desktopContract } from '#contract/desktop'
import type { DesktopContract } from '#contract/desktop'
import type { ErrorLog } from './error-log'
import { senderRejectionReason } from './sender'
import type { SenderFrame } from './sender'

export interface CallEvent {
  readonly senderFrame: SenderFrame | null
  readonly sender: WebContents
}

export type CallHandler = (input: unknown, sender: WebContents) => Promise<Result<unknown>>

/** The returned handler never rejects. Any failure becomes an error of the contract, and its cause is logged. */
export function withCallValidation(name: keyof DesktopContract, handler: CallHandler, log: ErrorLog) {
  return async (event: CallEvent, ...sent: readonly unknown[]): Promise<Result<unknown>> => {
    const problem = senderRejectionReason(event.senderFrame)
    if (problem !== null) {
      log.write(`call refused: ${name}`, problem)
      return fail('internal', t`This call was refused.`)
    }
    const input = safeParse(desktopContract[name].input, sent[0])
    if (sent.length !== 1 || !input.success) return fail('invalid-input', t`The input of this call is invalid.`)
    try {
      return await handler(input.output, event.sender)
    } catch (error) {
      log.write(`call failed: ${name}`, error)
      return fail(
        'internal',
        t`The desktop app could not complete this action.`,
        t`The file desktop.log in the data directory has the details.`,
      )
    }
  }
}
