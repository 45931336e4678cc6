/** Set-up runs no download that it has not verified. Each test has a checkout whose Electron installer only fails. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, test } from 'vitest'
import { inRoot } from '#scripts/setup/places.mjs'
import { temporaryFolder } from '../integration/support/folders'

const ENSURE_ELECTRON = `await (await import('./setup/electron.mjs')).ensureElectron('given')`

function setUp(script: string, files: Record<string, string> = {}, variables: Record<string, string> = {}) {
  const root = temporaryFolder()
  cpSync(inRoot('scripts/setup'), path.join(root, 'scripts/setup'), { recursive: true })
  for (const [name, content] of Object.entries({
    'scripts/main.mjs': script,
    'node_modules/better-sqlite3/package.json': '{"version":"1.0.0"}',
    'node_modules/electron/package.json': '{"version":"1.0.0"}',
    'node_modules/electron/install.js': 'console.error("Error: offline")',
    'bin/npm': '#!/bin/sh\necho altered > fetched.tgz',
    ...files,
  })) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true })
    writeFileSync(path.join(root, name), content, { mode: 0o755 })
  }
  const cache = path.join(root, 'cache')
  const env = { PATH: path.join(root, 'bin'), QUORATE_CACHE_DIR: cache, ...variables }
  const { stderr } = spawnSync(process.execPath, ['scripts/main.mjs'], { cwd: root, env, encoding: 'utf8' })
  return { stderr, cached: readdirSync(cache) }
}

describe.runIf(process.platform === 'linux' && process.arch === 'x64')('set-up', () => {
  test.each([
    ['fetched.tgz', {}],
    ['given.tgz', { QUORATE_ELECTRON_PACKAGE: 'given.tgz' }],
  ])('refuses an altered %s, and keeps nothing of it', (name, variables) => {
    const { stderr, cached } = setUp(ENSURE_ELECTRON, { 'given.tgz': 'altered' }, variables)
    expect(stderr).toContain(`${name} does not match the pinned digest`)
    expect(cached.filter((each) => each.includes('linux-x64'))).toEqual([])
  })

  test('does not run the copy that 0.5.0 cached unverified', () => {
    const files = { 'cache/electron-33.2.1-linux-x64/electron': '#!/bin/sh\necho > cache/ran' }
    expect(setUp(ENSURE_ELECTRON, files).cached).not.toContain('ran')
  })

  test("refuses an altered official download, even if told to trust the mirror's digests", () => {
    const installer = `if (!process.env.electron_use_remote_checksums)
      console.error('Error: Generated checksum for "electron.zip" did not match expected checksum.')`
    const files = { 'node_modules/electron/install.js': installer }
    const { stderr } = setUp(ENSURE_ELECTRON, files, { electron_use_remote_checksums: '1' })
    expect(stderr).toContain('The download of Electron does not match its pinned digest')
  })

  test('lets node-gyp download no headers', () => {
    const script = `process.execPath = 'bin/node'; await (await import('./setup/sqlite.mjs')).ensureSqlite(9)`
    expect(setUp(script).stderr).toContain("Node's headers are not installed")
  })
})
