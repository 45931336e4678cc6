/** The values of protocol options, as the user types them. */
import * as v from 'valibot'
import { fail, nameKey, ok, t, type Result } from '#core/base'
import {
  countsMembers,
  OPTION_NAMES,
  OPTIONS,
  type OptionDescription,
  type OptionName,
  type OptionValue,
  type ProtocolOptions,
} from '#managed'
import { optionSchema } from './fields'

export function parseInteger(text: string, low: number, high: number, what: string): Result<number, 'usage'> {
  const value = Number(text)
  if (/^\d+$/.test(text) && value >= low && value <= high) return ok(value)
  return fail('usage', t`${text} is not a valid ${what}.`, t`Specify a whole number from ${low} to ${high}.`)
}

/** Parses assignments such as `reads=lease`, `forwarding=on`, `snapshot-after=5000` and `prefer=n2,n1`. */
export function parseAssignments(assignments: readonly string[]): Result<ProtocolOptions, 'usage'> {
  const typed: (readonly [OptionName, string])[] = []
  for (const text of assignments) {
    const [, key = '', value = ''] = /^([^=]*)=(.*)$/.exec(text) ?? []
    const name = OPTION_NAMES.find((each) => OPTIONS[each].notation === key)
    if (name === undefined)
      return fail(
        'usage',
        t`${text} does not set an option.`,
        t`Specify ${OPTION_NAMES.map((each) => `${OPTIONS[each].notation}=${valuesOf(OPTIONS[each])}`).join(', ')}.`,
      )
    typed.push([name, value])
  }
  return parseEach(typed)
}

const valuesOf = (option: OptionDescription): string =>
  option.kind === 'choice'
    ? option.choices.join('|')
    : { switch: 'on|off', number: '<number>', members: '<members>' }[option.kind]

export function parseEach(
  typed: readonly (readonly [OptionName, string])[],
  nodes?: number,
): Result<ProtocolOptions, 'usage'> {
  const parsed: [OptionName, OptionValue][] = []
  for (const [name, text] of typed) {
    const value = parseValue(OPTIONS[name], text, nodes)
    if (!value.ok) return value
    parsed.push([name, value.value])
  }
  return ok(Object.fromEntries(parsed))
}

function parseValue(option: OptionDescription, text: string, nodes?: number): Result<OptionValue, 'usage'> {
  if (option.kind === 'number' && countsMembers(option))
    return parseInteger(text, 1, nodes ?? option.max, `number of members for --${option.notation}`)
  if (option.kind === 'number') return parseInteger(text, option.min, option.max, `number of ${option.unit}`)
  const names = text.trim() === '' ? [] : text.split(',').map(nameKey)
  const value =
    option.kind === 'members' ? names : option.kind === 'switch' ? ({ on: true, off: false }[text] ?? text) : text
  const parsed = v.safeParse(optionSchema(option), value)
  if (parsed.success) return ok(parsed.output)
  const hint =
    option.kind === 'members'
      ? t`Specify up to ${option.max} distinct member names in order of preference, such as n2,n1.`
      : t`Specify ${valuesOf(option)}.`
  return fail('usage', t`${text} is not a valid value for ${option.notation}.`, hint)
}
