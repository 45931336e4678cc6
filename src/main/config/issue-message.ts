/** Messages for schemas that have none of their own. Valibot's quote the value, which may be a secret. */
import type { BaseIssue } from 'valibot'
import { joined, listed, t, type Text } from '#core/base'
import { suggestion } from './fields'

const TYPES: Readonly<Record<string, Text>> = {
  string: t`a string`,
  number: t`a number`,
  boolean: t`true or false`,
  Array: t`a list`,
  Object: t`a mapping of keys to values`,
}

function askFor(choices: readonly Text[]): Text {
  const [first = '', second] = choices
  if (choices.length > 2) return t`Specify one of ${listed(choices, 'choices')}.`
  return second === undefined ? t`Specify ${first}.` : t`Specify ${first} or ${second}.`
}

export function issueMessage({ kind, type, input, expected, requirement }: BaseIssue<unknown>): Text {
  const bound = String(requirement)
  if (kind === 'schema') {
    if (input === undefined) return t`This key is required.`
    const choices = (expected ?? '').replace(/[()"]/g, '').split(' | ')
    const wanted = askFor([...new Set(choices)].map((each) => TYPES[each] ?? each))
    if (input === null) return t`The value is missing. ${wanted}`
    if (typeof input === 'string') return expected?.includes('"') ? joined(wanted, suggestion(input, choices)) : wanted
    return type === 'string' && typeof input !== 'object' ? t`Specify a string: put the value in quotes.` : wanted
  }
  const unit = typeof input === 'string' ? t.context('length')`characters` : t.context('length')`entries`
  switch (type) {
    case 'non_empty':
    case 'min_length':
    case 'min_entries':
      return requirement === undefined || requirement === 1
        ? t`The value must not be empty.`
        : t`Specify at least ${bound} ${unit}.`
    case 'max_length':
    case 'max_entries':
      return t`Specify at most ${bound} ${unit}.`
    case 'min_value':
      return t`Specify at least ${bound}.`
    case 'max_value':
      return t`Specify at most ${bound}.`
    case 'integer':
      return t`Specify a whole number.`
    case 'url':
      return t`Specify a URL.`
    case 'email':
      return t`Specify an e-mail address.`
    default:
      return t`The value is not valid.`
  }
}
