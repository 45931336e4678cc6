/** Protocol options as flags of `quorate cluster up`. */
import { Option } from 'commander'
import { parseEach } from '#contract/option-values'
import { fail, ok, type Result } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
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
} from '#managed/core/protocols'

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
    `A ${PROTOCOLS[protocol].title} cluster does not support ${unsupported.map((name) => `--${OPTIONS[name].notation}`).join(' or ')}.`,
    supportingProtocols.length === 0
      ? 'Omit these options.'
      : `Omit the option, or choose ${supportingProtocols.join(' or ')}.`,
  )
}
