/** Splits and parses the JSON of a history file, with line numbers and exact large integers. */
import { parseExactJson } from '#core/base'
import type { Value } from '../values'

/** Returns undefined for invalid JSON. */
export const parseJson = (text: string): Value | undefined => parseExactJson(text) as Value | undefined

/** The end of the object or list that starts at `from`; for anything else, the end of the line. */
function endOfValue(text: string, from: number): number {
  let depth = 0
  let isString = false
  for (let at = from; at < text.length; at++) {
    const character = text[at]
    if (character === '\n' && (isString || depth === 0)) return at
    if (isString) {
      if (character === '\\') at++
      else if (character === '"') isString = false
    } else if (character === '"') isString = true
    else if (character === '{' || character === '[') depth++
    else if ((character === '}' || character === ']') && --depth <= 0)
      return depth === 0 ? at + 1 : Math.max(at, from + 1)
  }
  return text.length
}

/**
 * Splits JSON values that follow each other, on one line each or indented, without parsing them. If the text starts
 * with a list, the values are the elements of its lists; one that is not closed yields an empty last value.
 */
export function* splitJson(text: string): Generator<{ readonly source: string; readonly line: number }> {
  const hasLists = /^\s*\[/.test(text)
  let isInList = false
  let line = 1
  for (let at = 0; at < text.length;) {
    const character = text.charAt(at)
    if (character === '\n') line++
    if (/[\s,]/.test(character)) at++
    else if (hasLists && character === (isInList ? ']' : '[')) {
      isInList = !isInList
      at++
    } else {
      const source = text.slice(at, endOfValue(text, at))
      yield { source, line }
      for (let end = source.indexOf('\n'); end >= 0; end = source.indexOf('\n', end + 1)) line++
      at += source.length
    }
  }
  if (isInList) yield { source: '', line }
}
