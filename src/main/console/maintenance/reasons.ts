/** Why a maintenance is refused or stops, and what approvers read. Pure. */
import {
  asTranslations,
  bySurface,
  joined,
  listed,
  remedy,
  t,
  TextError,
  type Text,
  type Translations,
} from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { formatDuration } from '#core/observe'
import { OperationError } from '../operations/verb'

const HOSTS_LISTED_MAX = 20

export const INTERRUPTED: Explanation = {
  message: t`The console that ran it has stopped, or is no longer active.`,
  advice: t`Start or end the maintenance again: both go on from here.`,
}
export const SUPERSEDED: Explanation = { message: t`The maintenance is being ended.` }
export const TIMED_OUT: Explanation = { message: t`The host was not back in time.` }
export const NOT_SHARED: Explanation = {
  message: t`The reservation did not reach the other servers.`,
  advice: t`Check their shared store, and try again.`,
}

export const explain = (error: unknown): Explanation =>
  error instanceof OperationError
    ? error.explanation
    : { message: error instanceof TextError ? t`Error: ${error.text}` : asTranslations(String(error)) }

export const endAgain = (host: string): Translations =>
  t`End the maintenance again later. If ${host} will not return, release it by force (--force).`

export function noSuchHost(name: string, known: readonly string[]): Refusal {
  const names = known.slice(0, HOSTS_LISTED_MAX).join(', ')
  return {
    code: 'bad-argument',
    message: t`No member or proxy is known to run on ${name}.`,
    advice: names ? t`Known hosts include: ${names}.` : t`Give the members their hosts first.`,
  }
}

export const busyWith = (host: string): Refusal => ({
  code: 'busy',
  message: t`The maintenance of ${host} is starting or ending.`,
  advice: t`Wait until that has finished.`,
})

export const notStored = (why: Text): Refusal => ({
  code: 'journal-failed',
  message: t`The reservation cannot be stored. ${why}`,
})

export const confirmationNeeded = (names: readonly string[]): Refusal => ({
  code: 'confirmation-needed',
  message: t`The host has members of critical clusters: ${listed(names)}.`,
  advice: bySurface(t`Confirm each with its name: --confirm NAME.`, t`Confirm each with its name.`),
})

export function approvalNeeded(pending: readonly { readonly id: string; readonly clusterName: string }[]): Refusal {
  const names = pending.map(({ clusterName }) => clusterName).join(', ')
  const commands = pending.map(({ id }) => `quorate approve ${id}`).join('; ')
  return {
    code: 'approval-needed',
    message: t`A change of ${names} needs the approval of somebody else.`,
    advice: bySurface(
      t`Repeat the request after they have run: ${commands}`,
      t`Repeat the request after they have approved it ${remedy.using('approve')}.`,
    ),
  }
}

export const startSummary = (host: string, forMs: number, stop: boolean, waive: readonly string[]): Translations =>
  joined(
    t`${host} hands over, and goes into maintenance for ${formatDuration(forMs)}.`,
    stop ? t`Its members are stopped.` : undefined,
    waive.length > 0 ? t`Waived: ${listed(waive)}.` : undefined,
  )

export const endSummary = (host: string): Translations => t`The members on ${host} are started after its maintenance.`
