import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { targetOf } from '../../tools/specifiers.js'
import { importProblem, layerOf } from './imports.js'
import { files, importsOf, read, under } from './project'

const sources = under('src', /\.(ts|vue)$/)

describe('layers', () => {
  it('every source file is in one', () => {
    expect(sources.length).toBeGreaterThan(20)
    expect(
      sources.map(({ name }) => name).filter((name) => layerOf(name) === undefined && !name.endsWith('.d.ts')),
    ).toEqual([])
  })

  it('every import keeps to the table', () => {
    const problems = sources
      .filter(({ name }) => layerOf(name) !== undefined)
      .flatMap(({ name }) =>
        importsOf(read(name)).flatMap((specifier) => {
          const problem = importProblem(name, specifier)
          return problem === undefined ? [] : [`${name} imports ${specifier}, but tools/layers.js says: ${problem}`]
        }),
      )
    expect(problems).toEqual([])
  })

  it('no import climbs more than two folders, where a subpath import serves', () => {
    const climbing = sources.filter(({ name }) => importsOf(read(name)).some((each) => /^(\.\.\/){3}[^?]*$/.test(each)))
    expect(climbing.map(({ name }) => name)).toEqual([])
  })

  // Lint forbids the other ways to a clock.
  it('pure code does not read the clock with new Date()', () => {
    const pure = sources.filter(({ name }) =>
      /^src\/(core|managed\/(core|sim|theory|runtime\/(ports|driver|wal)))\/.*(?<!\.test)\.ts$/.test(name),
    )
    expect(pure.map(({ name }) => name).filter((name) => read(name).includes('new Date()'))).toEqual([])
  })

  it.each([
    ['src/core/base/x.ts', '../observation'],
    ['src/managed/core/raft/x.ts', '#core/observe'],
    ['src/core/observe/x.ts', '#managed'],
    ['src/main/cli/x.ts', '#managed/sim/replay'],
    ['src/contract/x.ts', '#managed/core/protocols'],
    ['src/main/console/engines/drivers/mysql/x.ts', '../mariadb/galera'],
    ['src/main/console/engines/drivers/mariadb/x.ts', '../mysql/replication'],
    ['src/managed/core/raft/x.ts', 'node:fs'],
    ['src/managed/core/raft/x.ts', 'valibot'],
    ['src/managed/runtime/driver/x.ts', '../wal'],
    ['src/managed/runtime/driver/x.ts', 'node:fs'],
    ['src/managed/runtime/tcp/x.ts', '../wal/log'],
    ['src/managed/runtime/tcp/x.ts', '#contract/agent'],
    ['src/contract/x.ts', '../main/index'],
    ['src/main/console/clusters/history/x.ts', '../../alerting/health'],
    ['src/main/console/clusters/history/x.ts', 'electron'],
    ['src/main/desktop/x.ts', '../console/service'],
    ['src/main/desktop/x.ts', 'better-sqlite3'],
    ['src/main/serve/x.ts', 'electron'],
    ['src/preload/x.ts', 'node:fs'],
    ['src/preload/x.ts', '../main/desktop/origin'],
    ['src/renderer/src/ui/x.ts', '../bridge/client'],
    ['src/renderer/src/features/topology/x.ts', '../alerts/store'],
    ['src/renderer/src/features/topology/x.ts', 'electron'],
    ['src/renderer/src/bridge/x.ts', '../../../main/index'],
    ['src/main/desktop/x.ts', 'fs'],
    ['src/nowhere/x.ts', './y'],
  ])('%s may not import %s', (file, specifier) => expect(importProblem(file, specifier)).toBeDefined())

  it.each([
    ['src/managed/core/raft/x.ts', '#core/quorum/majority'],
    ['src/contract/x.ts', '#managed'],
    ['src/main/desktop/x.ts', 'electron'],
    ['src/main/desktop/x.ts', '../../contract/host'],
    ['src/main/agent/x.ts', '#managed/runtime/wal/log'],
    ['src/renderer/src/features/topology/x.ts', '../../ui/Button.vue'],
  ])('%s may import %s', (file, specifier) => expect(importProblem(file, specifier)).toBeUndefined())
})

/** Where a program, a benchmark or a test that is not beside its subject begins. */
const STARTS =
  /^(src\/main\/(index|desktop\/utility-main)\.ts|src\/main\/console\/(utility|history-worker)\.ts|src\/main\/(serve|cli)\/main\.ts|src\/main\/agent\/main\.ts|src\/main\/console\/hosts\/remote\/(main|bootstrap)\.ts|src\/main\/console\/functions\/module-main\.ts|src\/main\/cli\/managed\/(sim|check)\/worker\.ts|src\/log-reader\/bzip2-types\.d\.ts|src\/preload\/index\.ts|src\/renderer\/src\/(app\/start|bridge\/fake\/worker|env\.d)\.ts|bench\/.*|test\/.*|.*\.test\.ts)$/

function resolve(from: string, specifier: string): string[] {
  const base = targetOf(from, specifier)
  return base === undefined ? [] : [base, `${base}.ts`, `${base}.vue`, `${base}.js`, `${base}/index.ts`]
}

/** Modules that the bundler is asked for by a pattern: `import.meta.glob('../features/*\/Page.vue')`. */
function globbed(from: string, text: string, all: ReadonlyMap<string, string>): string[] {
  return [...text.matchAll(/import\.meta\.glob[^(]*\(\s*['"]([^'"]+)['"]/g)].flatMap(([, pattern = '']) => {
    const whole = path.posix
      .join(path.posix.dirname(from), pattern)
      .split('*')
      .map((part) => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'))
    return [...all.keys()].filter((name) => new RegExp(`^${whole.join('[^/]+')}$`).test(name))
  })
}

function reachable(all: ReadonlyMap<string, string>, starts: readonly string[]): Set<string> {
  const reached = new Set(starts)
  for (const name of reached) {
    const text = all.get(name)
    if (text === undefined) continue
    const targets = importsOf(text).flatMap((specifier) => resolve(name, specifier))
    for (const target of [...targets, ...globbed(name, text, all)]) if (all.has(target)) reached.add(target)
  }
  return reached
}

describe('use', () => {
  it('no source file is left that nothing imports', () => {
    const texts = new Map(
      files
        .filter(({ name }) => /^(src|bench|test)\/.*\.(ts|vue|css|js)$/.test(name))
        .map(({ name }) => [name, read(name)]),
    )
    const starts = [...texts.keys()].filter((name) => STARTS.test(name) && !/^src\/.*\.test\.ts$/.test(name))
    const reached = reachable(texts, starts)
    expect(
      [...texts.keys()].filter(
        (name) => name.startsWith('src/') && !reached.has(name) && !/\.(test|fixture)\.ts$/.test(name),
      ),
    ).toEqual([])
  })

  it('would notice one', () => {
    const texts = new Map([
      ['src/main/index.ts', "import { a } from './a'\nexport * from './b'\nconst c = await import('./c')"],
      ['src/main/a.ts', ''],
      ['src/main/b.ts', ''],
      ['src/main/c.ts', ''],
      ['src/main/lost.ts', "import './a'"],
    ])
    expect([...texts.keys()].filter((name) => !reachable(texts, ['src/main/index.ts']).has(name))).toEqual([
      'src/main/lost.ts',
    ])
  })
})
