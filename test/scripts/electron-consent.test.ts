/** The Electron from a third party's package runs only by consent. Here it is cached, as after a run of the tests. */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, test } from 'vitest'
import { inRoot } from '#scripts/setup/places.mjs'
import { temporaryFolder } from '../integration/support/folders'

const COPY = 'cache/electron-33.2.1-linux-x64-verified'
const electron = (name: string): string => `#!/bin/sh
touch ran-${name}
[ "$1" != -e ] || exec echo '@{"version":"1.0.0","napi":10}@'
[ "$1" = --ozone-platform=headless ] || echo OPENED ${name}`
/** Fails until the file `online` exists, and then waits for the file `arrived`. */
const INSTALLER = `const fs = require('node:fs')
if (!fs.existsSync('online')) throw new Error('offline')
const timer = setInterval(() => {
  if (!fs.existsSync('arrived')) return
  clearInterval(timer)
  fs.cpSync('official', __dirname + '/dist', { recursive: true })
  fs.writeFileSync(__dirname + '/path.txt', 'electron')
}, 20)`

function checkout() {
  const root = temporaryFolder()
  const at = (name: string): string => path.join(root, name)
  for (const name of ['setup', 'start', 'setup.mjs', 'package.mjs'])
    cpSync(inRoot('scripts', name), at(`scripts/${name}`), { recursive: true })
  for (const [name, content] of Object.entries({
    'package-lock.json': '{"packages":{}}',
    'node_modules/.package-lock.json': '{"packages":{}}',
    'node_modules/electron/package.json': '{"version":"1.0.0"}',
    'node_modules/electron/install.js': INSTALLER,
    'official/version': '1.0.0',
    'official/electron': electron('official'),
    [`${COPY}/electron`]: electron('copy'),
    [`${COPY}/resources/app/launch.mjs`]: '',
    'scripts/build.mjs': 'export const buildApp = () => {}',
    'scripts/package/configuration.mjs': `export const TARGETS = { linux: { usual: ['deb'], others: [] } }`,
    'scripts/setup/packages.mjs':
      'const none = () => []; export { none as NEEDS, none as findCommand, none as requireNeeds, none as wishFor }',
    'scripts/for-benchmarks.mjs': `await (await import('./setup/steps.mjs')).prepareDesktop()`,
    'scripts/for-tests.mjs': `await (await import('./setup/steps.mjs')).prepareWindowTests()`,
    'out/main/serve.js': `console.log('SERVED')`,
  })) {
    mkdirSync(path.dirname(at(name)), { recursive: true })
    writeFileSync(at(name), content, { mode: 0o755 })
  }

  function run(command: string, { input = '', isTerminal = false, env = {} } = {}) {
    const pretence = `process.getuid = () => 1000; process.stdin.isTTY = process.stderr.isTTY = ${isTerminal}`
    const words = [`--import=data:text/javascript,${encodeURIComponent(pretence)}`, ...`scripts/${command}`.split(' ')]
    const variables = { PATH: '/usr/bin:/bin', DISPLAY: ':0', QUORATE_CACHE_DIR: at('cache'), ...env }
    const result = spawnSync(process.execPath, words, { cwd: root, env: variables, input, encoding: 'utf8' })
    return { ...result, hasRunCopy: existsSync(at('ran-copy')) }
  }
  return { at, run }
}

const START = 'start/main.mjs'

describe.runIf(process.platform === 'linux' && process.arch === 'x64')("a third party's Electron", () => {
  test.each([
    ['no terminal', { input: 'y\n' }],
    ['a no', { input: 'n\n', isTerminal: true }],
    ['a bare Enter', { input: '\n', isTerminal: true }],
    ['the end of the input', { isTerminal: true }],
  ])('gives way to the browser after %s', (_case, options) => {
    const { status, stdout, hasRunCopy } = checkout().run(START, options)
    expect({ status, hasRunCopy }).toEqual({ status: 0, hasRunCopy: false })
    expect(stdout).toMatch(/--desktop[^]*^SERVED$/m)
  })

  test('runs after a yes, with --desktop, and for the tests', () => {
    expect(checkout().run(START, { input: 'y\n', isTerminal: true }).stdout).toMatch(/^OPENED copy$/m)
    expect(checkout().run(`${START} --desktop`).stdout).toMatch(/^OPENED copy$/m)
    expect(checkout().run('for-tests.mjs').hasRunCopy).toBe(true)
  })

  test.each([
    ['setup.mjs', 0],
    ['for-benchmarks.mjs', 1],
    ['package.mjs', 1],
  ])('is not taken by %s', (script, status) => {
    expect(checkout().run(script)).toMatchObject({ status, hasRunCopy: false })
  })

  test('gets into no package, even if the environment names it', () => {
    const { at, run } = checkout()
    const { status, stderr } = run('package.mjs', { env: { ELECTRON_OVERRIDE_DIST_PATH: at(COPY) } })
    expect(status).toBe(1)
    expect(stderr).toContain('ELECTRON_OVERRIDE_DIST_PATH')
  })

  test('gives way to the official one, for which no start waits after a failure', async () => {
    const { at, run } = checkout()
    expect(run(START).stdout).toMatch(/^SERVED$/m)
    writeFileSync(at('online'), '')
    expect(run(`${START} --desktop`).stdout).toMatch(/^OPENED copy$/m)
    writeFileSync(at('arrived'), '')
    await expect.poll(() => existsSync(at('node_modules/electron/path.txt')), { timeout: 10_000 }).toBe(true)
    expect(run(`${START} --desktop`).stdout).toMatch(/^OPENED official$/m)
  })
})
