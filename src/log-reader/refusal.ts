/** Says why nothing is left to read. */
import { isTelling, skipTextOf } from '#contract/log-files'
import { fail, listed, t, type Result } from '#core/base'
import type { Unreadable } from './bytes'

const SHOWN_MAX = 3

/** Files that are no logs are named only if nothing else was skipped. */
export function refusalOf(skipped: ReadonlyMap<string, Unreadable>): Result<never> {
  const telling = [...skipped].filter(([, { reason }]) => isTelling(reason))
  const named = telling.length > 0 ? telling : [...skipped]
  const [file, why] = named[0] ?? []
  if (file === undefined || why === undefined) return fail('invalid-input', t`No log was found.`)
  if (named.length === 1)
    return why.failure
      ? { ok: false, error: why.failure }
      : fail('invalid-input', t`${file} cannot be read: ${skipTextOf(why.reason)}.`)
  const shown = named.slice(0, SHOWN_MAX).map(([each, { reason }]) => t`${each} (${skipTextOf(reason)})`)
  const more = named.length > SHOWN_MAX ? [t`${named.length - SHOWN_MAX} more`] : []
  return fail(why.failure?.code ?? 'invalid-input', t`No log could be read. Skipped: ${listed([...shown, ...more])}.`)
}
