/** Measures and wraps text by the cells that it takes in a terminal. */
import { eastAsianWidth } from 'get-east-asian-width'
import { isFitted, isVerbatim, rendered, screenColumns } from './screen'

const ASCII = /^[ -~]*$/
const INVISIBLE = /[\p{Mn}\p{Me}\p{Cf}]/u

/** Counts by code point: `string-width`, which counts graphemes, would add 60 ms to the start of every command. */
export function widthOf(text: string): number {
  if (ASCII.test(text)) return text.length
  let width = 0
  for (const character of rendered(text))
    width += INVISIBLE.test(character) ? 0 : eastAsianWidth(character.codePointAt(0) ?? 0)
  return width
}

export const padded = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - widthOf(text)))

/** Ends with an ellipsis if something is left out. */
export function cut(text: string, width: number): string {
  if (widthOf(text) <= width) return text
  let kept = ''
  for (const character of rendered(text)) {
    if (widthOf(kept + character) >= width) break
    kept += character
  }
  return `${kept}…`
}

const CODE = /`[^`]+`\S*/
const COMMAND = /(?:\$ )?quorate [a-z](?:'[^']*'|[^'])*?(?:[,.;](?= )|$)/
const QUANTITY = /\S*\d (?:m?s|min|h|d|%|[KMGT]iB|B)(?![a-z])\S*/
const WORDS = new RegExp(` *(?:${CODE.source}|${COMMAND.source}|${QUANTITY.source}|[^ ]+)`, 'g')
const CHINESE_BREAK = /(?<=[\p{sc=Han}，。；：、）])(?=[\p{sc=Han}（])|(?<=[，。；、])/u
/** A command, a path or an address stays whole, also if it has Chinese in it. */
const isWhole = (word: string): boolean => isVerbatim(word) || /\S |[/\\@]/.test(word)

/** The pieces between which a line may break, each with the spaces before it. */
export const wordsOf = (text: string): string[] =>
  (text.match(WORDS) ?? []).flatMap((word) => (isWhole(word) ? word : word.split(CHINESE_BREAK)))

function fill(words: readonly string[], width: number, indent: number): string[] {
  const lines: string[] = []
  let line = ''
  for (const word of words) {
    if (line === '' || widthOf(line + word) <= width) line += word
    else {
      lines.push(line)
      line = ' '.repeat(indent) + word.trimStart()
    }
  }
  return [...lines, line]
}

/** Further lines are indented. A word that is too wide gets a line of its own, and is not broken. */
export const wrapped = (text: string, indent = 0, width = screenColumns()): string[] =>
  widthOf(text) <= width ? [text] : fill(wordsOf(text), width, indent)

const BULLET = /^ *(?:[!✗✓] |\d+\. )?/
/** A sentence that ends in something to paste has a colon before that, and no full stop after it. */
const TO_PASTE = /^((?:[^'"]|\b'\b)*:)( .*[^.?!。…])$/

function fitLine(line: string): string[] {
  if (widthOf(line) <= screenColumns()) return [line]
  const [, prose = line, command] = TO_PASTE.exec(line) ?? []
  const indent = BULLET.exec(line)?.[0].length ?? 0
  return fill([...wordsOf(prose), ...(command ? [command] : [])], screenColumns(), indent)
}

/** Wraps the lines that are still wider than the screen. */
export const fitted = (text: string): string => (isFitted() ? text.split('\n').flatMap(fitLine).join('\n') : text)
