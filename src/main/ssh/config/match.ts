/** Conditions of a `Match` line. */
import { matchesList } from './patterns'
import { lowerCase } from './tokens'

/**
 * Whether lines below a `Host` or `Match` apply. `MAYBE`: that depends on a command that was not run. Such lines are
 * not used, but their commands are told.
 */
export const [NO, MAYBE, YES] = [0, 1, 2] as const
export type Applies = typeof NO | typeof MAYBE | typeof YES

/** What conditions look at. */
export interface Facts {
  /** The host's address as far as it is known, and the host as the user wrote it. */
  readonly address: string
  readonly asked: string
  readonly user: string
  readonly localUser: string
  readonly tag: string
  /** The configuration is read for the second time, with the final address. */
  readonly isFinal: boolean
  /** Address, user and tag could be others if a command had been run. */
  readonly isGuess: boolean
}

/**
 * Runs the command of `exec` and returns whether it succeeded; null if it was not run. Like OpenSSH, it runs only if
 * all conditions before it hold.
 */
export type Exec = (command: string, before: Applies) => Promise<boolean | null>

const WITHOUT_VALUE = new Set(['all', 'canonical', 'final'])

export async function judgeMatch(words: readonly string[], facts: Facts, exec: Exec): Promise<Applies> {
  let applies = YES as Applies
  for (const { name, isInverse, value } of conditionsOf(words)) {
    const holds: boolean | null = name === 'exec' ? await exec(value, applies) : judge(name, value, facts)
    const couldDiffer = holds === null || (facts.isGuess && /^(host|user|tagged)$/.test(name))
    if ((holds ?? false) === isInverse) applies = couldDiffer && applies !== NO ? MAYBE : NO
  }
  return applies
}

/** A value may follow after `=`; versions before 10 allow spaces around that. */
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

/** Returns null for conditions that only newer versions of OpenSSH know, such as `localnetwork`. */
function judge(name: string, value: string, { address, asked, user, localUser, tag, isFinal }: Facts): boolean | null {
  const isIn = (text: string, list = value): boolean => matchesList(text, list.split(','))
  if (name === 'all') return true
  if (name === 'canonical' || name === 'final') return isFinal
  if (name === 'host') return isIn(lowerCase(address), lowerCase(value))
  if (name === 'originalhost') return isIn(lowerCase(asked), lowerCase(value))
  if (name === 'user') return isIn(user)
  if (name === 'localuser') return isIn(localUser)
  if (name === 'tagged') return tag === '' ? value === '' : isIn(tag)
  return null
}
