import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { isBuildVerified, listInputs, markBuildVerified } from '#scripts/setup/build-inputs.mjs'
import { inRoot } from '#scripts/setup/places.mjs'

const SOURCE = 'src/core/a.ts'
let root = ''
const at = (name: string): string => path.join(root, name)

function write(name: string, text = ''): void {
  mkdirSync(path.dirname(at(name)), { recursive: true })
  writeFileSync(at(name), text)
  utimesSync(at(name), 1, 1)
}

beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'build-inputs-'))
  for (const name of [SOURCE, 'package-lock.json', 'out/stamp', 'node_modules/.quorate-lockfile']) write(name, 'one')
  write('out/main/cli.js', 'console.log("bundle")')
  markBuildVerified(root, listInputs(root), Date.now() + 60_000)
})
afterEach(() => rmSync(root, { recursive: true }))

test.each(
  Object.entries({
    'an edit with the same size and modification time': () => {
      const { ctimeMs } = statSync(at(SOURCE))
      while (statSync(at(SOURCE)).ctimeMs === ctimeMs) write(SOURCE, 'two')
    },
    'an added source': () => write('src/other/b.ts'),
    'a deleted source': () => rmSync(at(SOURCE)),
    'a renamed folder': () => renameSync(at('src/core'), at('src/base')),
    'another lockfile': () => write('package-lock.json'),
    'a partial build': () => write('out/stamp'),
    'a deleted bundle': () => rmSync(at('out/main'), { recursive: true }),
    'deleted dependencies': () => rmSync(at('node_modules'), { recursive: true }),
    'a damaged record': () => write('out/verified', 'damaged'),
  }),
)('notices %s', (_name, change) => {
  expect(isBuildVerified(root)).toBe(true)
  change()
  expect(isBuildVerified(root)).toBe(false)
})

test('does not trust the metadata of a source that was just edited', () => {
  write(SOURCE)
  markBuildVerified(root, listInputs(root), statSync(at(SOURCE)).ctimeMs + 1)
  expect(isBuildVerified(root)).toBe(false)
})

test('the launcher skips set-up until a source changes', () => {
  for (const name of ['bin/quorate.mjs', 'scripts/setup/build-inputs.mjs']) cpSync(inRoot(name), at(name))
  write('scripts/quorate.mjs', 'console.log("set-up")')
  const launch = (): string => execFileSync(process.execPath, [at('bin/quorate.mjs')], { encoding: 'utf8', env: {} })
  write('src/core/a.test.ts')
  expect(launch()).toBe('bundle\n')
  write(SOURCE)
  expect(launch()).toBe('set-up\n')
})
