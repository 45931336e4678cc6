/** Messages for schemas that have none of their own. Valibot's quote the value, which may be a secret. */
import type { BaseIssue } from 'valibot'
import { suggestion } from './fields'

const TYPES: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  boolean: 'true or false',
  Array: 'a list',
  Object: 'a mapping of keys to values',
}

export function issueMessage({ kind, type, input, expected, requirement }: BaseIssue<unknown>): string {
  const bound = String(requirement)
  if (kind === 'schema') {
    if (input === undefined) return 'This key is required.'
    const choices = (expected ?? '').replace(/[()"]/g, '').split(' | ')
    const names = [...new Set(choices.map((each) => TYPES[each] ?? each))]
    const wanted = `Give ${names.length > 2 ? `one of ${names.join(', ')}` : names.join(' or ')}.`
    if (input === null) return `The value is missing. ${wanted}`
    if (typeof input === 'string') return `${wanted}${expected?.includes('"') ? suggestion(input, choices) : ''}`
    return type === 'string' && typeof input !== 'object' ? 'Give text: put the value in quotes.' : wanted
  }
  const unit = typeof input === 'string' ? 'characters' : 'entries'
  switch (type) {
    case 'non_empty':
    case 'min_length':
    case 'min_entries':
      return requirement === undefined || requirement === 1
        ? 'It must not be empty.'
        : `Give at least ${bound} ${unit}.`
    case 'max_length':
    case 'max_entries':
      return `Give at most ${bound} ${unit}.`
    case 'min_value':
      return `Give at least ${bound}.`
    case 'max_value':
      return `Give at most ${bound}.`
    case 'integer':
      return 'Give a whole number.'
    case 'url':
      return 'Give a URL.'
    case 'email':
      return 'Give an e-mail address.'
    default:
      return 'The value is not valid.'
  }
}
