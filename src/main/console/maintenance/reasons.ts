/** Why a maintenance is refused or stops, and what approvers read. Pure. */
import {
  asTranslations,
  bySurface,
  joined,
  listed,
  listedNames,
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
  message: t`The console that was running the maintenance has stopped, or is no longer active.`,
  advice: t`Either start or end the maintenance again. Both actions will resume from where it stopped.`,
}
export const SUPERSEDED: Explanation = { message: t`The maintenance is being ended.` }
export const TIMED_OUT: Explanation = { message: t`The host did not come back in time.` }
export const NOT_SHARED: Explanation = {
  message: t`The maintenance reservation did not reach the other servers.`,
  advice: t`Check the servers’ shared store, and try again.`,
}

export const explain = (error: unknown): Explanation =>
  error instanceof OperationError
    ? error.explanation
    : { message: error instanceof TextError ? t`Error: ${error.text}` : asTranslations(String(error)) }

export const endAgain = (host: string): Translations =>
  t`Try to end the maintenance again later. If ${host} is not coming back, use --force to release its reservation.`

export function noSuchHost(name: string, known: readonly string[]): Refusal {
  const names = known.slice(0, HOSTS_LISTED_MAX).join(', ')
  return {
    code: 'bad-argument',
    message: t`No member or proxy is known to run on ${name}.`,
    advice: names ? t`Known hosts include: ${listedNames(names)}.` : t`Specify each member’s host first.`,
  }
}

export const busyWith = (host: string): Refusal => ({
  code: 'busy',
  message: t`Maintenance on ${host} is currently starting or ending.`,
  advice: t`Wait until the maintenance has finished starting or ending.`,
})

export const notStored = (why: Text): Refusal => ({
  code: 'journal-failed',
  message: t`The maintenance reservation cannot be stored. ${why}`,
})

export const confirmationNeeded = (names: readonly string[]): Refusal => ({
  code: 'confirmation-needed',
  message: t`The host runs members of critical clusters: ${listed(names)}.`,
  advice: bySurface(t`Confirm each cluster by name: --confirm NAME.`, t`Confirm each cluster by name.`),
})

export function approvalNeeded(pending: readonly { readonly id: string; readonly clusterName: string }[]): Refusal {
  const names = pending.map(({ clusterName }) => clusterName).join(', ')
  const commands = pending.map(({ id }) => `quorate approve ${id}`).join('; ')
  return {
    code: 'approval-needed',
    message: t`A change to ${listedNames(names)} needs another user’s approval.`,
    advice: bySurface(
      t`Repeat the request after the approver has run: ${commands}`,
      t`Repeat the request after another user has approved it ${remedy.using('approve')}.`,
    ),
  }
}

export const startSummary = (host: string, forMs: number, stop: boolean, waive: readonly string[]): Translations =>
  joined(
    t`${host} will hand over leadership, and go into maintenance for ${formatDuration(forMs)}.`,
    stop ? t`The members on the host will be stopped.` : undefined,
    waive.length > 0 ? t`Waived: ${listed(waive)}.` : undefined,
  )

export const endSummary = (host: string): Translations =>
  t`The members on ${host} will be started after its maintenance.`
