/** Chinese keeps in step with English. CONTRIBUTING.md says what to do when this fails. */
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { tokensOf } from '../docs/markdown'
import { files, read } from './project'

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

  it('repeats the grants of the engines’ pages exactly, since those are not translated', () => {
    const codeIn = (file: string): string[] =>
      tokensOf(read(file)).flatMap((token) => (token.type === 'code' ? token.text.split('\n') : []))
    const tested = pagesIn('docs/reference/engines').flatMap((page) => codeIn(`docs/reference/engines/${page}`))
    const grants = codeIn('docs/guide/zh-CN/privileges.md').filter((line) => /^[^#]/.test(line))
    expect(grants).not.toEqual([])
    expect(grants.filter((line) => !tested.includes(line))).toEqual([])
  })

  it('has the same pages', () => expect(pagesIn('docs/guide/zh-CN')).toEqual(pagesIn('docs/guide')))

  it.each(pagesIn('docs/guide'))('has the same headings, tables, code and links in %s', (page) =>
    expect(outlineOf(`docs/guide/zh-CN/${page}`)).toEqual(outlineOf(`docs/guide/${page}`)),
  )
})
