/** Evaluates the conditions of a `Match` line. */
import { matchesList } from './patterns'
import { lowerCase } from './tokens'

/**
 * Whether the lines under a `Host` or `Match` apply. `MAYBE` means that this depends on a command that was not run.
 * Such lines are not used, but their commands are reported.
 */
export const [NO, MAYBE, YES] = [0, 1, 2] as const
export type Applies = typeof NO | typeof MAYBE | typeof YES

/** The values that conditions are evaluated against. */
export interface MatchContext {
  /** The host's address as resolved so far, and the host name as the user entered it. */
  readonly address: string
  readonly originalHost: string
  readonly user: string
  readonly localUser: string
  readonly tag: string
  /** True in the second pass over the configuration, which uses the final address. */
  readonly isFinal: boolean
  /** True if address, user and tag might differ had a command been run. */
  readonly isGuess: boolean
}

/**
 * Runs the command of `exec` and returns whether it succeeded, or null if it was not run. As in OpenSSH, it runs only
 * if all preceding conditions hold.
 */
export type Exec = (command: string, before: Applies) => Promise<boolean | null>

const WITHOUT_VALUE = new Set(['all', 'canonical', 'final'])

export async function evaluateMatch(words: readonly string[], context: MatchContext, exec: Exec): Promise<Applies> {
  let applies = YES as Applies
  for (const { name, isInverse, value } of conditionsOf(words)) {
    const holds: boolean | null = name === 'exec' ? await exec(value, applies) : evaluateCondition(name, value, context)
    const couldDiffer = holds === null || (context.isGuess && /^(host|user|tagged)$/.test(name))
    if ((holds ?? false) === isInverse) applies = couldDiffer && applies !== NO ? MAYBE : NO
  }
  return applies
}

/** Parses the conditions. A value may follow `=`; versions before 10 allow spaces around it. */
function conditionsOf(
  words: readonly string[],
): readonly { readonly name: string; readonly isInverse: boolean; readonly value: string }[] {
  const conditions = []
  for (let at = 0; at < words.length; at += 1) {
    const [, inverse, name = '', value] = /^(!?)([^=]*)(?:=(.*))?$/s.exec(words[at] ?? '') ?? []
    const known = name.toLowerCase()
    if (value === undefined && !WITHOUT_VALUE.has(known)) at += words[at + 1] === '=' ? 2 : 1
    conditions.push({ name: known, isInverse: inverse === '!', value: value ?? words[at]?.replace(/^=/, '') ?? '' })
  }
  return conditions
}

/** Returns null for conditions that only newer versions of OpenSSH support, such as `localnetwork`. */
function evaluateCondition(
  name: string,
  value: string,
  { address, originalHost, user, localUser, tag, isFinal }: MatchContext,
): boolean | null {
  const isIn = (text: string, list = value): boolean => matchesList(text, list.split(','))
  if (name === 'all') return true
  if (name === 'canonical' || name === 'final') return isFinal
  if (name === 'host') return isIn(lowerCase(address), lowerCase(value))
  if (name === 'originalhost') return isIn(lowerCase(originalHost), lowerCase(value))
  if (name === 'user') return isIn(user)
  if (name === 'localuser') return isIn(localUser)
  if (name === 'tagged') return tag === '' ? value === '' : isIn(tag)
  return null
}
