// The Chinese catalogues, and the templates of the source that they translate.
import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { parseSync, Visitor } from 'vite'
import { parse } from 'vue/compiler-sfc'
import { inRoot } from '../setup/places.mjs'

const filesLike = (pattern) =>
  globSync(pattern, { cwd: inRoot() })
    .map((file) => file.replaceAll('\\', '/'))
    .sort()

/** By file. */
export const readCatalogues = () =>
  new Map(filesLike('src/**/zh-CN.json').map((file) => [file, JSON.parse(readFileSync(inRoot(file), 'utf8'))]))

/** Returns the expressions of an element of a template, and of those below it. */
const expressionsIn = (node) => [
  ...[node.content, ...(node.props ?? []).map((prop) => prop.forParseResult?.source ?? prop.exp)]
    .filter((each) => each?.loc)
    .map(({ loc }) => loc.source),
  ...(node.children ?? []).flatMap(expressionsIn),
]

const TAG = /\btr?(`|\.context\()/

/** Returns the code of a module or a component, without the expressions of a template that have no text. */
export function codeOf(file, source) {
  if (!file.endsWith('.vue')) return source
  const { scriptSetup, template } = parse(source, {
    sourceMap: false,
    templateParseOptions: { prefixIdentifiers: false },
  }).descriptor
  const expressions = expressionsIn(template?.ast ?? {}).filter((each) => TAG.test(each))
  return [scriptSetup?.content, ...expressions.map((each) => `;(${each})`)].join('\n')
}

/** Returns the keys under which `t`, and the window's `tr`, look up the templates of a file. */
function templatesIn(file) {
  const source = readFileSync(inRoot(file), 'utf8')
  if (!TAG.test(source)) return []
  const { program, errors } = parseSync('source.ts', codeOf(file, source))
  if (errors.length > 0) throw new Error(`The texts of ${file} cannot be read: ${errors[0].message}`)
  const keys = []
  new Visitor({
    TaggedTemplateExpression({ tag, quasi }) {
      if (!['t', 'tr'].includes((tag.callee?.object ?? tag).name)) return
      const template = quasi.quasis.map(({ value }, at) => (at === 0 ? '' : `{${at - 1}}`) + value.cooked).join('')
      keys.push(tag.arguments ? `[${tag.arguments[0].value}] ${template}` : template)
    },
  }).visit(program)
  return keys
}

/** Returns the catalogues as they should be: each has the templates below it, sorted. An untranslated one is empty. */
export function updatedCatalogues(catalogues) {
  const known = new Map([...catalogues.values()].flatMap(Object.entries).filter(([, chinese]) => chinese !== ''))
  const deepestFirst = [...catalogues.keys()].sort((one, other) => other.length - one.length)
  const keys = new Map(deepestFirst.map((file) => [file, []]))
  for (const file of filesLike('src/**/*.{ts,vue}').filter((each) => !/\.(test|fixture)\.ts$/.test(each))) {
    const templates = templatesIn(file)
    const nearest = deepestFirst.find((each) => file.startsWith(`${path.posix.dirname(each)}/`))
    if (nearest) keys.get(nearest).push(...templates)
    else if (templates.length > 0) throw new Error(`${file} has texts. Add a zh-CN.json with {} to a folder above it.`)
  }
  return new Map(
    [...catalogues].map(([file, own]) => [
      file,
      Object.fromEntries(
        keys
          .get(file)
          .sort()
          .map((key) => [key, own[key] || (known.get(key) ?? '')]),
      ),
    ]),
  )
}
