// Checks every import against the table in tools/layers.js: the path of a file says what it may touch.
import { builtinModules } from 'node:module'
import { APART, LAYERS, TEST_PACKAGES, WING } from '../../tools/layers.js'
import { targetOf } from '../../tools/specifiers.js'

const BUILTIN = new Set(builtinModules)
const segmentsOf = (file) => file.split('/')
const isUnder = (file, directory) => file === directory || file.startsWith(directory + '/')

/** The longest matching row, literal segments before stars, with the concrete directory it matched. */
export function layerOf(file) {
  let best
  for (const row of LAYERS) {
    const want = segmentsOf(row.dir)
    const have = segmentsOf(file)
    if (have.length <= want.length) continue // a row matches directories, never a file
    if (!want.every((segment, i) => segment === '*' || segment === have[i])) continue
    const literal = want.filter((segment) => segment !== '*').length
    if (best && (want.length < best.length || (want.length === best.length && literal <= best.literal))) continue
    best = { row, length: want.length, literal, island: have.slice(0, want.length).join('/') }
  }
  return best
}

function packageOf(specifier) {
  return specifier.startsWith('@') ? segmentsOf(specifier).slice(0, 2).join('/') : segmentsOf(specifier)[0]
}

/** The reason why `file` may not import `specifier`, or nothing. */
export function importProblem(file, specifier) {
  const layer = layerOf(file)
  if (!layer) return 'it is in no layer'
  const { row, island } = layer
  const isTest = /\.test\.ts$/.test(file)
  const target = targetOf(file, specifier)
  if (target !== undefined) {
    // A process lists the catalogues of all that it runs.
    if (file.endsWith('/chinese.ts') && target.endsWith('/zh-CN.json')) return
    if (target === WING.entry) return isUnder(file, 'src/core') ? 'src/core knows nothing of the wing' : undefined
    if (isUnder(target, WING.dir) && !WING.insiders.some((directory) => isUnder(file, directory)))
      return "import the wing through its entry, '#managed'"
    if (APART.some((pair) => pair.some((one, at) => isUnder(file, one) && isUnder(target, pair[1 - at]))))
      return 'what these two share belongs to their family'
    // Tests may plant the bugs that stand beside them.
    if (isTest && isUnder(target, 'test')) return
    if (isUnder(target, island) || row.may.some((directory) => isUnder(target, directory))) return
    return `${island} may import ${row.may.join(', ') || 'nothing else'}`
  }
  if (specifier.startsWith('node:') || BUILTIN.has(specifier)) {
    if (!row.node) return `${island} may not use Node: ask for it through a port`
    if (!specifier.startsWith('node:')) return `write 'node:${specifier}'`
    return
  }
  const name = packageOf(specifier)
  if ((isTest && TEST_PACKAGES.includes(name)) || row.pkg.includes(name)) return
  return `${island} may depend on ${row.pkg.join(', ') || 'no package'}`
}
