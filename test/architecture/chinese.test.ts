/** Chinese keeps in step with English. CONTRIBUTING.md says what to do when this fails. */
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { tokensOf } from '../docs/markdown'
import { extractConsoleTexts } from './console-texts'
import { files, read } from './project'

describe("the console's errors and reasons", () => {
  const catalogueOf = (language: string): Record<string, string> =>
    JSON.parse(read(`src/renderer/src/composables/message/console-text.${language}.json`)) as Record<string, string>
  const [english, chinese] = [catalogueOf('en'), catalogueOf('zh-CN')]
  const { required, optional } = extractConsoleTexts()

  it('are all translated', () => expect([...required].filter(([key]) => !(key in chinese))).toEqual([]))

  it('have no unused entry', () =>
    expect(Object.keys({ ...english, ...chinese }).filter((key) => !required.has(key) && !optional.has(key))).toEqual(
      [],
    ))

  it('have the same placeholders in both languages', () => {
    const placeholders = (text: string): string => [...(text.match(/\{\d\}/g) ?? [])].sort().join()
    expect(
      Object.entries(chinese).filter(([key, text]) => placeholders(english[key] ?? key) !== placeholders(text)),
    ).toEqual([])
  })

  it('name no flag or command where the window has a way', () => {
    const allowed = /quorate (serve|command)|command line of the server|--restart-terms|kubectl|--replSet/
    const shown = Object.keys(chinese).map((key) => english[key] ?? key)
    expect(shown.filter((text) => /quorate [a-z]| --[a-z]/.test(text) && !allowed.test(text))).toEqual([])
  })
})

describe('the guide', () => {
  const pagesIn = (folder: string): string[] =>
    files.flatMap(({ name }) => (path.posix.dirname(name) === folder ? path.posix.basename(name) : [])).sort()
  function outlineOf(file: string): object {
    const tokens = tokensOf(read(file))
    const inline = tokens.flatMap((token) => {
      if (token.type === 'link') return token.href.replace(/^(\.\.\/)+|#.*/g, '')
      return token.type === 'codespan' ? token.text : []
    })
    const blocks = tokens.flatMap((token) => {
      if (token.type === 'heading') return '#'.repeat(token.depth)
      if (token.type === 'table') return `${token.rows.length} rows`
      return token.type === 'code' ? token.text : []
    })
    return { blocks, inline: [...new Set(inline)].sort() }
  }

  it('has the same pages', () => expect(pagesIn('docs/guide/zh-CN')).toEqual(pagesIn('docs/guide')))

  it.each(pagesIn('docs/guide'))('has the same headings, tables, code and links in %s', (page) =>
    expect(outlineOf(`docs/guide/zh-CN/${page}`)).toEqual(outlineOf(`docs/guide/${page}`)),
  )
})
