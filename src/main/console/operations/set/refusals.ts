/** Why a request is refused, and how to make or reverse a change otherwise. Pure. */
import type { Refusal } from '#contract/operations'
import type { Assignment } from '#contract/plans'
import { commandLine } from '#contract/receivers'
import { closestName, joined, listed, redactParameter, remedy, t, type Text, type Translations } from '#core/base'
import { argumentFor, memberName, type ClusterSnapshot } from '../verb'
import { entryFor, reasonFor, whyRefused, type RefusalKind } from './catalogue'
import type { MemberChange, Objection, SetHook } from './hook'

type Hook = Pick<SetHook<unknown>, 'catalogue' | 'spell' | 'byHand' | 'whyNotDirection'>

const PLACEHOLDER = 'VALUE'

/** What `byHand` gets. */
export interface Change extends Assignment {
  /** It takes a restart. Undefined if that is unknown. */
  readonly isStatic?: boolean | undefined
}

export const spelled = (hook: Hook, settings: readonly Assignment[] = []): Assignment[] =>
  settings.map(({ name, value }) => ({ name: hook.spell?.(name.toLowerCase()) ?? name.toLowerCase(), value }))

export function noSuchSetting(member: string, name: string, names: Iterable<string>): Objection {
  const closest = closestName(name, names)
  return {
    name,
    kind: 'invalid',
    message: t`${member} has no setting ${name}.`,
    ...(closest !== undefined && { advice: t`Did you mean ${closest}?` }),
  }
}

export const cannotChange = (name: string): Objection => ({
  name,
  kind: 'invalid',
  message: t`The server reports ${name}, but no setting changes it.`,
})

/** For an engine that cannot save a value by itself. Null if Quorate may edit the member's files. */
export function whyNoFileAccess(cluster: ClusterSnapshot, memberId: string, name: string): Objection | null {
  if (memberId in cluster.services) return null
  const detail = joined(
    t`The value would last only if it were also saved in the configuration file of ${memberName(cluster, memberId)}.`,
    t`To let Quorate edit that file, set up host access with stop and start commands ${remedy.with('cluster service', argumentFor(cluster.info), '--detect')}`,
  )
  return { name, kind: 'overridden', detail }
}

/** Replaces a value that may be a secret. */
export function quotable({ name, value }: Assignment, kind: RefusalKind): Assignment {
  const isPlain = kind !== 'secret' && redactParameter(name, value) === value
  return { name, value: isPlain ? value : PLACEHOLDER }
}

/** One command to a line, so that each can be pasted. */
export function byHandAdvice({ value }: Assignment, lines: readonly Text[]): Translations {
  const commands = listed(lines, 'lines')
  return value === PLACEHOLDER
    ? t`To change it by hand, put the value, which may be a secret, in place of VALUE:\n${commands}`
    : t`To change it by hand:\n${commands}`
}

export function refusalOf(
  hook: Hook,
  cluster: ClusterSnapshot,
  assignments: readonly Assignment[],
  objection: Objection,
): Refusal {
  const { name, advice } = objection
  if (objection.kind === 'invalid')
    return { code: 'bad-argument', message: objection.message, ...(advice && { advice }) }
  // A name that neither the catalogue nor a member has confirmed may be a misspelt password's.
  const typed = entryFor(hook.catalogue, name) && assignments.find((each) => each.name === name)
  const change: Change = {
    ...(typed ? quotable(typed, objection.kind) : { name, value: PLACEHOLDER }),
    ...(objection.kind === 'restart' && { isStatic: true }),
  }
  return {
    code: 'bad-argument',
    message: joined(t`Quorate will not change ${name}.`, reasonFor(objection)),
    advice: advice ?? byHandAdvice(change, hook.byHand(change, cluster)),
  }
}

export function whyMalformed(assignments: readonly Assignment[]): Refusal | null {
  const refuse = (message: Translations): Refusal => ({ code: 'bad-argument', message })
  for (const [index, { name, value }] of assignments.entries()) {
    if (assignments.findIndex((each) => each.name === name) < index) return refuse(t`${name} is given more than once.`)
    if (/\p{Cc}/u.test(value))
      return refuse(t`The value of ${name} contains a line break or another control character.`)
  }
  return null
}

/** What can be refused without asking a member. No member sees a value before this has accepted it. */
export function whyNotAccepted(
  hook: Hook,
  cluster: ClusterSnapshot,
  assignments: readonly Assignment[],
): Refusal | null {
  const malformed = whyMalformed(assignments)
  if (malformed !== null) return malformed
  for (const assignment of assignments) {
    const refused = whyRefused(hook.catalogue, assignment)
    if (refused !== null) return refusalOf(hook, cluster, assignments, { name: assignment.name, ...refused })
  }
  return null
}

/** How to get the old values back once the run has ended. */
export function reversalOf(
  hook: Hook,
  cluster: ClusterSnapshot,
  changes: readonly MemberChange<unknown>[],
): Translations {
  const changed = changes.flatMap(({ settings }) => settings).filter(({ running, wanted }) => running !== wanted)
  const old = [...Map.groupBy(changed, ({ name }) => name)].map(([name, states]) => {
    const [value = '', another] = new Set(states.map(({ running }) => running))
    const isOneWay = states.some(({ running, wanted }) =>
      hook.whyNotDirection?.({ name, running: wanted, wanted: running }),
    )
    return { name, value, isOneWay, isUniform: another === undefined }
  })
  const [uniform, mixed] = [old.filter(({ isUniform }) => isUniform), old.filter(({ isUniform }) => !isUniform)]
  const accepted = uniform.filter((each) => !each.isOneWay && whyRefused(hook.catalogue, each) === null)
  const others = uniform.filter((each) => !accepted.includes(each))
  const words = accepted.map(({ name, value }) => `${name}=${value}`)
  const byHand = listed(
    others.flatMap((each) => hook.byHand(each, cluster)),
    'lines',
  )
  const command = commandLine(['quorate', 'plan', argumentFor(cluster.info), 'set', ...words])
  return joined(
    old.length === 0 ? t`No running value changes, so there is nothing to reverse.` : undefined,
    mixed.length > 0
      ? t`The members have different values of ${listed(mixed.map(({ name }) => name))}, which can be restored only by hand.`
      : undefined,
    others.length > 0
      ? t`Quorate would refuse the old value of ${listed(others.map(({ name }) => name))}. To restore it by hand:\n${byHand}\n`
      : undefined,
    accepted.length > 0 ? t`To reverse the change: ${command}` : undefined,
  )
}
