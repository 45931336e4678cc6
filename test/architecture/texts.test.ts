/** There is one way to write a text. CONTRIBUTING.md, "Add a text", says what to do when this fails. */
import path from 'node:path'
import { parseSync, Visitor, type ESTree } from 'vite'
import { describe, expect, it } from 'vitest'
import type { Catalogue } from '#core/base'
import { codeOf, readCatalogues, updatedCatalogues } from '#scripts/texts/catalogues.mjs'
import { importsOf, read, under } from './project'

const NOT_CODE = /\.(test|fixture)\.ts$|\/bridge\/fake/
const SOURCES = under('src', /\.(ts|vue)$/)
  .filter(({ name }) => !NOT_CODE.test(name))
  .map(({ name }) => ({ name, source: read(name) }))
const filesWith = (pattern: RegExp): string[] =>
  SOURCES.flatMap(({ name, source }) => (pattern.test(source) ? name : []))
/** Parses only the files that match, to stay quick. */
const modulesWith = (pattern: RegExp, sources = SOURCES): { name: string; program: ESTree.Program }[] =>
  sources
    .filter(({ source }) => pattern.test(source))
    .map(({ name, source }) => ({ name, program: parseSync('source.ts', codeOf(name, source)).program }))

const nameOf = (node: ESTree.Node): string => (node.type === 'Identifier' ? node.name : '')

/** Returns the fixed words of an untagged literal, or of the branches of a condition. */
function wordsOf(node: ESTree.Node): string {
  if (node.type === 'ConditionalExpression') return wordsOf(node.consequent) + wordsOf(node.alternate)
  if (node.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.raw).join('{}')
  return node.type === 'Literal' ? String(node.value) : ''
}

describe('the catalogues', () => {
  const catalogues: Map<string, Catalogue> = readCatalogues()
  const entries = [...catalogues.values()].flatMap((each) => Object.entries(each))

  it('are as `npm run texts` writes them', () => {
    const outdated = [...updatedCatalogues(catalogues)].filter(
      ([file, updated]) => JSON.stringify(updated) !== JSON.stringify(catalogues.get(file)),
    )
    expect(outdated.map(([file]) => file)).toEqual([])
  })

  it('are complete', () => expect(entries.filter(([, chinese]) => chinese === '')).toEqual([]))

  it('agree on equal keys', () => {
    const last = new Map(entries)
    expect(
      entries.flatMap(([key, chinese]) => (last.get(key) === chinese ? [] : `${key}: ${chinese} / ${last.get(key)}`)),
    ).toEqual([])
  })

  it('use no placeholder that the English lacks', () =>
    expect(entries.filter(([key, chinese]) => chinese.match(/\{\w+\}/g)?.some((each) => !key.includes(each)))).toEqual(
      [],
    ))

  it('are each imported by a chinese.ts', () => {
    const loaded = under('src', /\/chinese\.ts$/).flatMap(({ name }) =>
      importsOf(read(name)).map((each) =>
        each.startsWith('.')
          ? path.posix.join(name, '..', each)
          : each.replace('#console/', '#main/console/').replace('#', 'src/'),
      ),
    )
    expect([...catalogues.keys()].filter((file) => !loaded.includes(file))).toEqual([])
  })

  it('load on demand, except in processes and chunks of their own', () =>
    expect(filesWith(/^import .*\/(chinese|zh-CN\.json)'/m).filter((name) => !name.endsWith('/chinese.ts'))).toEqual([
      'src/main/agent/main.ts',
      'src/main/console/history-worker.ts',
      'src/main/console/hosts/remote/main.ts',
      'src/main/console/service.ts',
      // Painted before the app loads, with a small catalogue of its own.
      'src/renderer/src/app/last-known/draw.ts',
      // The theory's worker, and the pages that send it scenarios in every language.
      'src/renderer/src/composables/simulation/trials.ts',
      'src/renderer/src/features/theory/Page.vue',
    ]))
})

describe('the source', () => {
  /** They read Chinese that a user or another program wrote. */
  const PARSERS = [
    /^src\/core\/base\/(durations|times|redact\/message)\.ts$/,
    /^src\/main\/cli\/anomalies\//,
    /\/recordings\/format\/messages\.ts$/,
    /\/receivers\/services\.ts$/,
    /\/drivers\/postgres\/(causes|logs)\.ts$/,
  ]
  const LANGUAGE_NAMES = 'src/renderer/src/composables/labels/languages.ts'
  /** The window never shows their failures. Of a failed sign-in, it reads only the code. */
  const TERMINAL_ONLY = /^src\/main\/(cli|public-json|serve|console\/(archive|command-socket))[/.]/

  it('has no Chinese prose', () =>
    expect(filesWith(/\p{Script=Han}/u).filter((name) => !PARSERS.some((each) => each.test(name)))).toEqual([
      LANGUAGE_NAMES,
    ]))

  it('has no pair of languages', () =>
    expect(
      filesWith(/(?<!readonly )'zh-CN': /).filter(
        (name) => !/^src\/(core\/base\/i18n\/|contract\/texts\.ts)/.test(name),
      ),
    ).toEqual([LANGUAGE_NAMES]))

  it('never branches on English wording', () =>
    expect(filesWith(/\.en\??\.(includes|startsWith|endsWith|match|search)\(|\.(test|exec)\([\w.?]+\.en\)/)).toEqual(
      [],
    ))

  it('tags the sentences of failures that the window can show', () => {
    const untagged: string[] = []
    const shown = SOURCES.filter(({ name }) => !TERMINAL_ONLY.test(name))
    for (const { name, program } of modulesWith(/\b(fail|connectionError)\(/, shown))
      new Visitor({
        CallExpression({ callee, arguments: [, ...values] }) {
          if (!['fail', 'connectionError'].includes(nameOf(callee))) return
          for (const words of values.map(wordsOf))
            if (/[a-z]{2} | [a-z]{2}/.test(words)) untagged.push(`${name}: ${words}`)
        },
      }).visit(program)
    expect(untagged).toEqual([])
  })

  it('names a command or a flag only in the terminal’s wording, unless the window has no way', () => {
    const own =
      /(?<![\w-])quorate (?!command\b|serve\b|restore|config check)[a-z]|--(accept-loss|max-pause|waive|to)(?![\w-])/
    // Only a server's command line can issue the first token.
    const withoutToken = (name: string, words: string): string =>
      name.startsWith('src/renderer/') ? words.replace('quorate token create', '') : words
    const named: string[] = []
    for (const { name, program } of modulesWith(own)) {
      let terminalEnd = 0
      new Visitor({
        CallExpression({ callee, arguments: [terminal] }) {
          if (nameOf(callee) === 'bySurface') terminalEnd = Math.max(terminalEnd, terminal?.end ?? 0)
        },
        TaggedTemplateExpression({ tag, quasi, start }) {
          const isText = ['t', 'tr'].includes(nameOf(tag)) || tag.type === 'CallExpression'
          if (isText && start >= terminalEnd && own.test(withoutToken(name, wordsOf(quasi))))
            named.push(`${name}: ${wordsOf(quasi)}`)
        },
      }).visit(program)
    }
    expect(named).toEqual([])
  })
})
