/** The form of a verb, which is generated from its inputs. */
import {
  DURATION_INPUTS,
  isSettingName,
  pauseRollsBack,
  type Assignment,
  type InputName,
  type Plan,
  type PlanCondition,
  type VerbDescription,
  type VerbInput,
} from '#contract/plans'
import { hasRemedy, parseDuration } from '#core/base'
import type { TopologyNode } from '#core/observe/types'

type Inputs = VerbDescription['inputs']
/** In the order of the form. */
export const TEXTS = [
  'member',
  'to',
  'group',
  'slot',
  'session',
  'peerUrl',
  'file',
  'address',
  'name',
  'host',
  'start',
  'stop',
  'dataDir',
  'configFile',
  'set',
  'change',
  'maxRate',
  'saveTo',
  'forMs',
  'maxPauseMs',
] as const
export const SWITCHES = ['all', 'rebuild', 'acceptLoss'] as const
export type TextName = (typeof TEXTS)[number]

/** The fields as typed. An empty one is omitted from the input. */
export type Draft = Readonly<
  Partial<Record<TextName, string> & Record<(typeof SWITCHES)[number], boolean> & { settings: readonly Assignment[] }>
>

/** A new replica needs only its address. The rest is derived from that, or taken from the other members. */
export const isFolded = (inputs: Inputs, name: TextName): boolean =>
  inputs.address !== undefined && inputs[name] === 'optional'

export const draftOf = ({ maxPauseMs, forMs, ...others }: VerbInput): Draft => ({
  ...others,
  ...(maxPauseMs !== undefined && { maxPauseMs: `${maxPauseMs}ms` }),
  ...(forMs !== undefined && { forMs: `${forMs / 1_000}s` }),
})

export function isRequired(inputs: Inputs, name: InputName): boolean {
  // The plan must show the loss before the user can accept it.
  if (name === 'acceptLoss') return false
  // A verb that takes both needs one of them, and the form offers them as one choice.
  if (inputs.member && inputs.all && (name === 'member' || name === 'all')) return name === 'member'
  return inputs[name] === 'required'
}

/** Returns the value of a text field, or null for an invalid duration. */
export function parseField(name: InputName, text: string): string | number | null {
  if (name !== 'maxPauseMs' && name !== 'forMs') return text
  const parsed = parseDuration(text, DURATION_INPUTS[name])
  return parsed.ok ? parsed.value : null
}

/** Without the blank rows; null if none is left, or a name is invalid. A value may be empty, or end with a space. */
function assignmentsOf(rows: readonly Assignment[] = []): Assignment[] | null {
  const given = rows
    .map(({ name, value }) => ({ name: name.trim(), value: value.trimStart() }))
    .filter(({ name, value }) => name !== '' || value !== '')
  return given.length > 0 && given.every(({ name }) => isSettingName(name)) ? given : null
}

/** Returns the fields that the verb takes, or null while one is missing or invalid. */
export function inputOf(inputs: Inputs, draft: Draft): VerbInput | null {
  const input: Record<string, string | number | boolean> = {}
  for (const name of [...TEXTS, ...SWITCHES]) {
    if (!inputs[name] || (name === 'member' && inputs.all && draft.all === true)) continue
    const typed = draft[name] ?? ''
    const value = typeof typed === 'string' ? typed.trim() : typed
    if (value === '' || value === false) {
      if (isRequired(inputs, name)) return null
      continue
    }
    const parsed = typeof value === 'string' ? parseField(name, value) : value
    if (parsed === null) return null
    input[name] = parsed
  }
  if (!inputs.settings) return input
  const settings = assignmentsOf(draft.settings)
  return settings && { ...input, settings }
}

interface Member {
  readonly id: string
  readonly role: TopologyNode['role'] | undefined
}

const holdsData = ({ role }: Member): boolean => role !== 'watcher' && role !== 'witness'

/** With several groups, the leader of one may take over another. */
export const canTakeOver = (member: Member & Pick<TopologyNode, 'reachability'>, hasOneGroup: boolean): boolean =>
  holdsData(member) &&
  member.reachability === 'ok' &&
  !(hasOneGroup && (member.role === 'leader' || member.role === 'primary'))

/** True if the pause budget has an effect: the console rolls back, the engine gets it, or a condition asks for more. */
export const usesBudget = (plan: Plan): boolean =>
  pauseRollsBack(plan) ||
  plan.steps.some((step) => step.usesBudget) ||
  plan.conditions.some(({ reason }) => hasRemedy(reason?.advice, '--max-pause'))

/** The dialog shows this one apart, with the button that allows operations. */
export const isReadOnly = ({ reason }: PlanCondition): boolean => hasRemedy(reason?.advice, 'cluster mode')

/**
 * Returns the preset for a member's menu, or null if the verb does not concern it. A leader is not its own successor,
 * and is the one that a new replica copies.
 */
export function presetForMember(inputs: Inputs, member: Member): VerbInput | null {
  if (inputs.member) return { member: member.id }
  if (!holdsData(member)) return null
  const leads = member.role === 'leader' || member.role === 'primary'
  if (inputs.settings || (leads && (inputs.to || inputs.address))) return {}
  return inputs.to ? { to: member.id } : null
}
