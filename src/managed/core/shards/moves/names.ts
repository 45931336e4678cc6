/**
 * A slot move copies entries: a pair, a counter, one queue item or one set element. This file converts between an
 * entry's address and its name, a sortable string in which queue items are ordered by number.
 */
import { fromHex, toHex, utf8Encode } from '#core/base'
import { ELEMENT_BYTES_MAX, KEY_BYTES_MAX } from '../../statemachine'

export type Address =
  | { readonly kind: 'pair' | 'counter'; readonly key: string }
  | { readonly kind: 'item'; readonly key: string; readonly number: number }
  | { readonly kind: 'element'; readonly key: string; readonly element: Uint8Array }

export const NUMBER_DIGITS = 10

/** Returns digits that sort as the numbers do. */
export const digitsOf = (number: number): string => number.toString(36).padStart(NUMBER_DIGITS, '0')

export function nameOf(address: Address): string {
  switch (address.kind) {
    case 'pair':
      return `p${address.key}`
    case 'counter':
      return `c${address.key}`
    case 'item':
      return `q${digitsOf(address.number)}${address.key}`
    case 'element':
      return `s${toHex(address.element)}:${address.key}`
  }
}

export function addressOf(name: string): Address {
  if (name.startsWith('q'))
    return { kind: 'item', key: name.slice(1 + NUMBER_DIGITS), number: parseInt(name.slice(1, 1 + NUMBER_DIGITS), 36) }
  if (!name.startsWith('s')) return { kind: name.startsWith('p') ? 'pair' : 'counter', key: name.slice(1) }
  const colon = name.indexOf(':')
  return { kind: 'element', key: name.slice(colon + 1), element: fromHex(name.slice(1, colon)) }
}

/** The number of an item is at least 1, and leaves room for later items. */
const HEAD = new RegExp(
  `^(?:[pc]|q(?!z|0{${NUMBER_DIGITS}})[0-9a-z]{${NUMBER_DIGITS}}|s(?:[0-9a-f]{2}){0,${ELEMENT_BYTES_MAX}}:)`,
)

export function isName(name: string): boolean {
  const key = name.replace(HEAD, '')
  return key !== name && key !== '' && (3 * key.length <= KEY_BYTES_MAX || utf8Encode(key).length <= KEY_BYTES_MAX)
}
