import { expect, it } from 'vitest'
import { FLOORS } from '../../tools/layers.js'
import { importProblem } from './imports.js'
import { importsOf, read, under } from './project'

const CONSOLE = 'src/main/console'
const NAMES: string[] = FLOORS.map(({ name }) => name)
const service = read(`${CONSOLE}/service.ts`)
const textOf = (module: string): string =>
  under(`${CONSOLE}/${module}`, /(?<!\.test)\.ts$/)
    .map(({ name }) => read(name))
    .join('\n')
const captures = (text: string, pattern: RegExp): string[] =>
  Array.from(text.matchAll(pattern), ([, found = '']) => found)

it('every module has a floor, and is constructed in that order with a list of what it needs', () => {
  const folders = under(CONSOLE, /console\/[^/]+\/module\.ts$/).map(({ name }) => name.split('/').at(-2))
  expect(new Set(folders)).toEqual(new Set(NAMES))
  expect(captures(service, /const (\w+) = new \w+Module\(\s*\{[^.}]*\}/g)).toEqual(NAMES)
})

it.each(NAMES)('no file of %s may import a higher floor or the top', (name) => {
  const above = [...NAMES.slice(NAMES.indexOf(name) + 1), 'modules', 'service', 'resources', 'config', 'doctor']
  for (const file of ['x.ts', 'x.test.ts', 'module.ts', 'handlers.ts', 'resource.ts'])
    expect(above.filter((each) => !importProblem(`${CONSOLE}/${name}/${file}`, `../${each}`))).toEqual([])
})

it('a lower floor is closed unless the row names it', () => {
  expect(importProblem(`${CONSOLE}/readiness/module.ts`, '../traffic/module')).toBeDefined()
  expect(importProblem(`${CONSOLE}/readiness/module.ts`, '../engines/module')).toBeUndefined()
})

it('the files that all modules share lead to no module', () => {
  const imports = ['fork', 'module', 'options'].flatMap((name) => importsOf(read(`${CONSOLE}/${name}.ts`)))
  expect(imports.filter((each) => /^(\.|#console)/.test(each))).toEqual(['./fork'])
})

it('modules import only types from the whole configuration, which lists the resources of all', () => {
  expect(NAMES.filter((name) => /import \{[^}]*\} from '#main\/config(\/schema)?'/.test(textOf(name)))).toEqual([])
})

it('every hook is registered once, from above', () => {
  const texts = [...NAMES.map(textOf), service, read('src/main/console/secrets.ts')]
  const hooks = NAMES.flatMap((name, floor) => {
    const registered = captures(
      texts.slice(floor + 1).join('\n'),
      new RegExp(`\\b${name}\\.(?:hooks|fleetHooks)\\.(\\w+)\\.register\\(`, 'g'),
    )
    return captures(texts[floor] ?? '', /(\w+): createHook</g).map((hook) => ({
      name,
      hook,
      count: registered.filter((each) => each === hook).length,
    }))
  })
  expect(hooks).not.toEqual([])
  expect(hooks.filter(({ count }) => count !== 1)).toEqual([])
})
