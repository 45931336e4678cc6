/** Every Markdown file leads only to what exists, and the README stays short. */
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { anchorOf } from '#renderer/features/guide/manual'
import { GUIDE_PAGES, tokensOf } from '../docs/markdown'
import { files, read } from './project'

const PATHS = new Set(
  files.flatMap(({ name }) => name.split('/').map((_part, at, parts) => parts.slice(0, at + 1).join('/'))),
)
const pages = files.map(({ name }) => name).filter((name) => name.endsWith('.md'))

/** A source file, also without backticks. JSON files are left out, because most are written at run time. */
const SOURCE_FILE = /(?<![\w./*-])(?:\.\.?\/)*[\w./-]*\w\.(?:ts|vue|mjs|js|css|md)\b(?![\w.-]*\w)/g
/** A code span that names a directory: it starts at the root, or ends with a slash. */
const DIRECTORY = /^(?:(?:src|test|bench|scripts|tools|docs)\/[\w./-]+|[\w/-]+\/)$/
/** Files and directories that the build or the running program creates. */
const GENERATED = /(^|\/)(out|dist|sessions)\//

function brokenLinks(page: string, text: string): string[] {
  const hrefs = tokensOf(text).flatMap((token) => (token.type === 'link' || token.type === 'image' ? token.href : []))
  return hrefs.filter((href) => {
    if (/^\w+:/.test(href)) return false
    const [file = '', anchor] = href.split('#')
    const target = file === '' ? page : path.posix.join(path.posix.dirname(page), file).replace(/\/$/, '')
    if (!PATHS.has(target)) return true
    return (
      anchor !== undefined &&
      !tokensOf(read(target)).some((token) => token.type === 'heading' && anchorOf(token.text) === anchor)
    )
  })
}

/** The examples of functions. */
const USERS_OWN = /^(\.\/)?(publish|report)\.mjs$/

/** A name may be the end of a path, such as `health/alerts.ts`. */
function missingFiles(text: string): string[] {
  const names = tokensOf(text).flatMap((token) => {
    if (token.type === 'codespan' && DIRECTORY.test(token.text)) return token.text
    const isLeaf = token.type === 'codespan' || token.type === 'code' || (token.type === 'text' && !token.tokens)
    return isLeaf ? (token.text.match(SOURCE_FILE) ?? []) : []
  })
  return names.filter((name) => {
    const end = `/${name.replace(/^(\.\.?\/)+|\/$/g, '')}`
    return !GENERATED.test(name) && !USERS_OWN.test(name) && ![...PATHS].some((each) => `/${each}`.endsWith(end))
  })
}

const problems = (find: (page: string, text: string) => string[]): string[] =>
  pages.flatMap((page) => find(page, read(page)).map((each) => `${page}: ${each}`))
const wordCount = (name: string): number => read(name).match(/\S+/g)?.length ?? 0

describe('the docs', () => {
  it('link to files and headings that exist', () => {
    expect(problems(brokenLinks)).toEqual([])
    expect(brokenLinks('README.md', '[a](#limits) [b](#limit) [c](src) ![d](gone.png)')).toEqual(['#limit', 'gone.png'])
  })

  it('name files that exist', () => {
    expect(problems((_page, text) => missingFiles(text))).toEqual([])
    expect(missingFiles('`health/alerts.ts`, `alth/alerts.ts`, gone.vue, `src/core`, `core/gone/`')).toEqual([
      'alth/alerts.ts',
      'gone.vue',
      'core/gone/',
    ])
  })

  it('name npm scripts that exist', () => {
    const { scripts } = JSON.parse(read('package.json')) as { scripts: object }
    const unknown = (_page: string, text: string): string[] =>
      (text.match(/(?<=npm run )[\w:-]+/g) ?? []).filter((name) => !(name in scripts))
    expect(problems(unknown)).toEqual([])
  })

  it('have no page or picture that nothing links to', () => {
    const linked = new Set(
      pages.flatMap((page) =>
        tokensOf(read(page)).flatMap((token) =>
          token.type === 'link' || token.type === 'image'
            ? path.posix.join(path.posix.dirname(page), token.href.replace(/#.*/, ''))
            : [],
        ),
      ),
    )
    expect(files.map(({ name }) => name).filter((name) => name.startsWith('docs/') && !linked.has(name))).toEqual([])
  })

  it('have a short README, and a guide whose contents list every page', () => {
    const guide = pages.filter((page) => path.posix.dirname(page) === 'docs/guide')
    expect(['docs/guide/README.md', ...GUIDE_PAGES].sort()).toEqual(guide.sort())
    expect(wordCount('README.md')).toBeLessThanOrEqual(600)
  })
})
