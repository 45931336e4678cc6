/** Protocol options as flags of `quorate cluster up` and as assignments of `quorate cluster options --set`. */
import { Option } from 'commander'
import * as v from 'valibot'
import { optionSchema } from '../../contract/fields'
import { fail, nameKey, ok, type Result } from '../../core/base'
import type { OptionDescription, OptionValue, ProtocolName } from '../../core/machine'
import {
  countsMembers,
  OPTION_NAMES,
  optionNames,
  optionOf,
  OPTIONS,
  PROTOCOL_NAMES,
  PROTOCOLS,
  type OptionName,
  type ProtocolOptions,
} from '../../core/protocols'
import { parseInteger } from './parse-values'

/** Unparsed values, keyed by the attribute names that `flagOf` produces. */
export type ProtocolFlags = Readonly<Record<string, unknown>>

export function flagOf(name: OptionName): Option {
  const option = OPTIONS[name]
  const hint =
    option.kind === 'choice' || (option.kind === 'number' && !countsMembers(option))
      ? ` (default: ${defaultsOf(name)})`
      : ''
  const placeholder = {
    choice: ' <way>',
    switch: '',
    number: ` <${option.kind === 'number' ? option.unit : ''}>`,
    members: ' <members>',
  }[option.kind]
  const flag = new Option(`--${option.notation}${placeholder}`, option.help + hint)
  return option.kind === 'choice' ? flag.choices(option.choices) : flag
}

function defaultsOf(name: OptionName): string {
  const defaults = PROTOCOL_NAMES.filter((each) => optionNames(each).includes(name)).map((each) => [
    String(optionOf(each, name).default),
    each,
  ])
  return new Set(defaults.map(([value]) => value)).size === 1
    ? String(OPTIONS[name].default)
    : defaults.map((each) => each.join(' for ')).join(', ')
}

/** Parses the flags and rejects those of other protocols. Returns null if no flag was given. */
export function parseProtocolOptions(
  protocol: ProtocolName,
  flags: ProtocolFlags,
  nodes?: number,
): Result<ProtocolOptions | null, 'usage'> {
  const typed = OPTION_NAMES.flatMap((name) => {
    const value = flags[flagOf(name).attributeName()]
    return typeof value === 'string' || value === true ? [[name, value === true ? 'on' : value] as const] : []
  })
  if (typed.length === 0) return ok(null)
  const unsupported = typed.flatMap(([name]) => (optionNames(protocol).includes(name) ? [] : [name]))
  if (unsupported.length === 0) return parseEach(typed, nodes)
  const supportingProtocols = PROTOCOL_NAMES.filter((each) =>
    unsupported.every((name) => optionNames(each).includes(name)),
  ).map((each) => PROTOCOLS[each].title)
  return fail(
    'usage',
    `A ${PROTOCOLS[protocol].title} cluster has no ${unsupported.map((name) => `--${OPTIONS[name].notation}`).join(' and no ')}.`,
    supportingProtocols.length === 0
      ? 'Leave them out.'
      : `Leave it out, or choose ${supportingProtocols.join(' or ')}.`,
  )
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
        `${text} sets no option.`,
        `Give ${OPTION_NAMES.map((each) => `${OPTIONS[each].notation}=${valuesOf(OPTIONS[each])}`).join(', ')}.`,
      )
    typed.push([name, value])
  }
  return parseEach(typed)
}

const valuesOf = (option: OptionDescription): string =>
  option.kind === 'choice'
    ? option.choices.join('|')
    : { switch: 'on|off', number: '<number>', members: '<members>' }[option.kind]

function parseEach(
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
      ? `Give up to ${String(option.max)} names of members, each once, the first choice first: n2,n1.`
      : `Give ${valuesOf(option)}.`
  return fail('usage', `${text} is not a valid value for ${option.notation}.`, hint)
}
