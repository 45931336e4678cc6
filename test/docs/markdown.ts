/** Reads the project's Markdown files for the tests that check or follow them. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { lexer, walkTokens, type MarkedToken } from 'marked'

const readPage = (file: string): string => readFileSync(path.join(import.meta.dirname, '../..', file), 'utf8')

/** Returns all tokens of a text, nested ones included, in reading order. */
export function tokensOf(text: string): MarkedToken[] {
  const tokens: MarkedToken[] = []
  void walkTokens(lexer(text), (token) => void tokens.push(token as MarkedToken))
  return tokens
}

/** The files of the guide, in the order of its contents. */
export const GUIDE_PAGES = tokensOf(readPage('docs/guide/README.md')).flatMap((token) =>
  token.type === 'link' && !token.href.includes('/') ? [`docs/guide/${token.href}`] : [],
)

/** Returns the `quorate` commands in the `sh` blocks of a file. */
export const commandsOf = (file: string): string[] =>
  tokensOf(readPage(file)).flatMap((token) =>
    token.type === 'code' && token.lang === 'sh' ? (token.text.match(/(?<=^|^npx )quorate .*/gm) ?? []) : [],
  )
