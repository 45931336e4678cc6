import { describe, expect, it } from 'vitest'
import { files, importsOf, read } from './project'

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>
  readonly devDependencies: Readonly<Record<string, string>>
  readonly allowScripts: Readonly<Record<string, boolean>>
}
interface Lockfile {
  readonly packages: Readonly<
    Record<string, { readonly resolved?: string; readonly integrity?: string; readonly hasInstallScript?: boolean }>
  >
}

const manifest = JSON.parse(read('package.json')) as Manifest
const lockfile = JSON.parse(read('package-lock.json')) as Lockfile
const all = { ...manifest.dependencies, ...manifest.devDependencies }

describe('packages', () => {
  it('are pinned exactly', () => {
    expect(Object.entries(all).filter(([, version]) => !/^(npm:[\w/-]+@)?\d+\.\d+\.\d+$/.test(version))).toEqual([])
  })

  it('come from wherever npm is told to look, and are what they were', () => {
    const entries = Object.entries(lockfile.packages).filter(([name]) => name !== '')
    expect(entries.length).toBeGreaterThan(100)
    expect(entries.filter(([, { resolved }]) => resolved !== undefined).map(([name]) => name)).toEqual([])
    expect(entries.filter(([, { integrity }]) => integrity === undefined).map(([name]) => name)).toEqual([])
  })

  it('run no install script', () => {
    const scripted = Object.entries(lockfile.packages)
      .filter(([name, { hasInstallScript }]) => name !== '' && hasInstallScript)
      .map(([name]) => [name.split('node_modules/').at(-1), false])
    expect(manifest.allowScripts).toEqual(Object.fromEntries(scripted))
  })

  it('are all used by what ships', () => {
    const used = new Set(
      files
        .filter(({ name }) => /^src\/.*\.(ts|vue|css)$/.test(name))
        .flatMap(({ name }) => importsOf(read(name)))
        .map((specifier) =>
          specifier
            .split('/')
            .slice(0, specifier.startsWith('@') ? 2 : 1)
            .join('/'),
        ),
    )
    expect(Object.keys(manifest.dependencies).filter((name) => !used.has(name))).toEqual([])
  })
})
