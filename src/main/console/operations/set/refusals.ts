/** Why a request is refused, and how to make or reverse a change otherwise. Pure. */
import type { Refusal } from '#contract/operations'
import type { Assignment } from '#contract/plans'
import { commandLine } from '#contract/receivers'
import { asTranslations, joined, listed, t, type Translations } from '#core/base'
import { argumentFor, type ClusterSnapshot } from '../verb'
import { isSettable, reasonFor, whyRefused, type RefusalKind } from './catalogue'
import type { MemberChange, Objection, SetHook } from './hook'

type Hook = Pick<SetHook<unknown>, 'catalogue' | 'spell' | 'byHand' | 'whyNotDirection'>

const PLACEHOLDER = 'VALUE'
/** The catalogue knows the settings that it refuses like this, and their values are no secrets. */
const PLAIN_KINDS: readonly RefusalKind[] = ['durability', 'irreversible', 'restart']

export const spelled = (hook: Hook, settings: readonly Assignment[] = []): Assignment[] =>
  settings.map(({ name, value }) => ({ name: hook.spell?.(name.toLowerCase()) ?? name.toLowerCase(), value }))

/** One to a line, so that each can be pasted. */
function commandsFor(hook: Hook, cluster: ClusterSnapshot, assignments: readonly Assignment[]): Translations {
  const [first = '', ...others] = assignments.flatMap((each) => hook.byHand(each, cluster))
  return others.reduce<Translations>((above, line) => t`${above}\n${line}`, asTranslations(first))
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
  const isPlain = isSettable(hook.catalogue, name) || PLAIN_KINDS.includes(objection.kind)
  const value = (isPlain ? assignments.find((each) => each.name === name)?.value : undefined) ?? PLACEHOLDER
  return {
    code: 'bad-argument',
    message: joined(t`Quorate will not change ${name}.`, reasonFor(objection)),
    advice: advice ?? t`To change it by hand:\n${commandsFor(hook, cluster, [{ name, value }])}`,
  }
}

/** What can be refused without asking a member. Nothing else sees a value before this has accepted it. */
export function whyNotAccepted(
  hook: Hook,
  cluster: ClusterSnapshot,
  assignments: readonly Assignment[],
): Refusal | null {
  for (const [index, { name, value }] of assignments.entries()) {
    const refuse = (message: Translations): Refusal => ({ code: 'bad-argument', message })
    if (assignments.findIndex((each) => each.name === name) < index) return refuse(t`${name} is given more than once.`)
    if (/\p{Cc}/u.test(value))
      return refuse(t`The value of ${name} contains a line break or another control character.`)
    const refused = whyRefused(hook.catalogue, { name, value })
    if (refused !== null) return refusalOf(hook, cluster, assignments, { name, ...refused })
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
  const command = commandLine(['quorate', 'plan', argumentFor(cluster.info), 'set', ...words])
  return joined(
    old.length === 0 ? t`No running value changes, so there is nothing to reverse.` : undefined,
    mixed.length > 0
      ? t`The members have different values of ${listed(mixed.map(({ name }) => name))}, which can be restored only by hand.`
      : undefined,
    others.length > 0
      ? t`Quorate would refuse the old value of ${listed(others.map(({ name }) => name))}. To restore it by hand: ${commandsFor(hook, cluster, others)}`
      : undefined,
    accepted.length > 0 ? t`To reverse the change: ${command}` : undefined,
  )
}
