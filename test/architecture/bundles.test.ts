/** Fixtures and fakes, which only tests and benchmarks use, stay out of what ships. */
import { existsSync, globSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { targetOf } from '../../tools/specifiers.js'
import { importsOf, read, root, under } from './project'

const FOR_TESTS = /^test\/|\.(test|fixture)(\.ts)?$|\/bridge\/fake\/|\/features\/gallery\//
/** It imports the fake console under a condition that is false in a production build. */
const BRIDGE = 'src/renderer/src/bridge/index.ts'
/** For each file with such a condition, or behind one, a word that minifying leaves as it is. */
const TRACES = {
  [BRIDGE]: 'quorateFake',
  'src/renderer/src/bridge/fake/in-worker.ts': 'quorateRounds',
  'src/renderer/src/features/gallery/Page.vue': 'GalleryFigures',
}

it('the product imports no fixture and no fake', () => {
  const product = under('src', /\.(ts|vue)$/).filter(({ name }) => !FOR_TESTS.test(name))
  const imports = product.flatMap(({ name }) =>
    importsOf(read(name)).map((specifier) => ({ name, target: targetOf(name, specifier) ?? '' })),
  )
  const forTests = imports.filter(({ target }) => FOR_TESTS.test(target))
  expect(new Set(forTests.map(({ name }) => name))).toEqual(new Set([BRIDGE]))
  expect(forTests.filter(({ target }) => !target.includes('/bridge/fake/'))).toEqual([])
})

it.skipIf(!existsSync(path.join(root, 'out/renderer')))('the built window has no fake console and no gallery', () => {
  const scripts = globSync('out/renderer/**/*.js', { cwd: root }).map(read)
  expect(scripts.length).toBeGreaterThan(3)
  for (const [source, trace] of Object.entries(TRACES)) {
    expect(read(source)).toContain(trace)
    expect(
      scripts.some((script) => script.includes(trace)),
      trace,
    ).toBe(false)
  }
})
