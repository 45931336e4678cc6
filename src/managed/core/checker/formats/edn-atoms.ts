/** Parses EDN's number and character literals. */
const CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
}

/** `name` is the text after the backslash. Returns null if it is not a valid character. */
export function characterNamed(name: string): string | null {
  if ([...name].length === 1) return name
  if (/^u[0-9a-fA-F]{4}$/.test(name)) return String.fromCharCode(Number.parseInt(name.slice(1), 16))
  return CHARACTERS[name] ?? null
}

const parseInteger = (digits: string): number | bigint => {
  const number = Number(digits)
  return Number.isSafeInteger(number) ? number : BigInt(digits.replace(/^\+/, ''))
}

/** Integers of any size stay exact, and a ratio becomes the nearest float. Returns null for an invalid number. */
export function numberOf(token: string): number | bigint | null {
  if (/^[+-]?\d+N?$/.test(token)) return parseInteger(token.replace(/N$/, ''))
  if (/^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/.test(token)) return Number(token.replace(/M$/, ''))
  const ratio = /^([+-]?\d+)\/(\d+)$/.exec(token)
  if (ratio !== null && Number(ratio[2]) !== 0) return Number(ratio[1]) / Number(ratio[2])
  return null
}
