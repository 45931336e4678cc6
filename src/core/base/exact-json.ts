/** JSON in which whole numbers beyond 2^53 stay exact. */

// Strings piece by piece: an alternative for each character overflows the stack of the matcher on long ones. A string
// without its end matches too, so that it is read only once.
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g
/** Digits after a quote or a decimal point are no whole number. */
const LONG_NUMBER = /[^\d".]\d{16}|^\d{16}/
const MARK = '\u0000bigint:'

const isWhole = (token: string, digitsMax: number): boolean =>
  token.length - (token.startsWith('-') ? 1 : 0) <= digitsMax && /^-?\d+$/.test(token)

function marked(token: string, digitsMax: number): string {
  if (token.startsWith('"') || !isWhole(token, digitsMax) || Number.isSafeInteger(Number(token))) return token
  return JSON.stringify(`${MARK}${token}`)
}

/** In place. JSON.parse with a reviver does the same several times slower. */
function restored(value: unknown, digitsMax: number): unknown {
  if (typeof value === 'string')
    return value.startsWith(MARK) && isWhole(value.slice(MARK.length), digitsMax)
      ? BigInt(value.slice(MARK.length))
      : value
  if (value === null || typeof value !== 'object') return value
  const fields = value as Record<string, unknown>
  for (const name of Object.keys(fields)) {
    const each = fields[name]
    if (typeof each === 'string' || typeof each === 'object') fields[name] = restored(each, digitsMax)
  }
  return value
}

/**
 * Undefined where the text is no JSON. A number of more than `digitsMax` digits is rounded: a bigint of millions of
 * them takes minutes to read and write.
 */
export function parseExactJson(text: string, digitsMax = Infinity): unknown {
  try {
    if (!LONG_NUMBER.test(text)) return JSON.parse(text)
    return restored(JSON.parse(text.replace(STRING_OR_NUMBER, (token) => marked(token, digitsMax))), digitsMax)
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof RangeError) return undefined
    throw error
  }
}
