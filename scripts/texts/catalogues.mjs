// The Chinese catalogues, and the templates of the source that they translate.
import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { parseSync, Visitor } from 'vite'
import { inRoot } from '../setup/places.mjs'

const filesLike = (pattern) =>
  globSync(pattern, { cwd: inRoot() })
    .map((file) => file.replaceAll('\\', '/'))
    .sort()

/** By file. */
export const readCatalogues = () =>
  new Map(filesLike('src/**/zh-CN.json').map((file) => [file, JSON.parse(readFileSync(inRoot(file), 'utf8'))]))

/** Returns the keys under which `t` looks up the templates of a module. */
export function templatesIn(source) {
  if (!/\bt(`|\.context\()/.test(source)) return []
  const keys = []
  new Visitor({
    TaggedTemplateExpression({ tag, quasi }) {
      if ((tag.callee?.object ?? tag).name !== 't') return
      const template = quasi.quasis.map(({ value }, at) => (at === 0 ? '' : `{${at - 1}}`) + value.cooked).join('')
      keys.push(tag.arguments ? `[${tag.arguments[0].value}] ${template}` : template)
    },
  }).visit(parseSync('source.ts', source).program)
  return keys
}

/** Returns the catalogues as they should be: each has the templates below it, sorted. An untranslated one is empty. */
export function updatedCatalogues(catalogues) {
  const known = new Map([...catalogues.values()].flatMap(Object.entries).filter(([, chinese]) => chinese !== ''))
  const deepestFirst = [...catalogues.keys()].sort((one, other) => other.length - one.length)
  const keys = new Map(deepestFirst.map((file) => [file, []]))
  for (const file of filesLike('src/**/*.ts').filter((each) => !/\.(test|fixture)\.ts$/.test(each))) {
    const templates = templatesIn(readFileSync(inRoot(file), 'utf8'))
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
