/** The first commands on an unkind machine: an old Node, or an Electron whose sandbox cannot start. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, test } from 'vitest'
import { inRoot } from '#scripts/setup/places.mjs'
import { sandboxFailure } from '#scripts/setup/sandbox.mjs'
import { temporaryFolder } from '../integration/support/folders'

/** Runs a script after `pretence`, which is JavaScript. */
function run(cwd: string, pretence: string, words: readonly string[], env: Record<string, string> = {}) {
  const preload = `--import=data:text/javascript,${encodeURIComponent(pretence)}`
  return spawnSync(process.execPath, [preload, ...words], { cwd, env, encoding: 'utf8' })
}

describe('a Node that is too old', () => {
  const { scripts, engines } = JSON.parse(readFileSync(inRoot('package.json'), 'utf8')) as {
    scripts: Record<string, string>
    engines: { node: string }
  }
  const codeOf = (file: string): string => readFileSync(inRoot(file), 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '')

  test.for([
    ['scripts/start.mjs', '18.19.1', 1],
    ['scripts/start.mjs', '24.21.0', 1],
    ['bin/quorate.mjs', '18.19.1', 6],
    ['bin/quorate.mjs', '24.21.0', 6],
  ] as const)('gets one line from %s on %s', ([script, version, code]) => {
    const pretence = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`
    const { status, stdout, stderr } = run(inRoot(), pretence, [script, '--help'])
    expect({ status, stdout }).toEqual({ status: code, stdout: '' })
    expect(stderr).toMatch(new RegExp(`^.*${engines.node.replace('>=', '')}.*${version}.*\n$`))
  })

  test('gets the same line from the npm package', () => {
    const root = temporaryFolder()
    cpSync(inRoot('bin'), path.join(root, 'bin'), { recursive: true })
    const pretence = `Object.defineProperty(process.versions, 'node', { value: '24.21.0' })`
    expect(run(root, pretence, ['bin/quorate.mjs', 'serve'])).toMatchObject({
      status: 6,
      stderr: run(inRoot(), pretence, ['scripts/start.mjs']).stderr,
    })
  })

  test('is refused by the first import of every script', () => {
    const commands = Object.values(scripts).join(' ')
    const entries = readdirSync(inRoot('scripts')).filter((name) => commands.includes(`scripts/${name} `))
    const firstImports = entries.map((name) => /^import .*/m.exec(codeOf(`scripts/${name}`))?.[0])
    expect(new Set(firstImports)).toEqual(new Set(["import './setup/supported-node.mjs'"]))
  })

  test.for(['bin/quorate.mjs', 'scripts/start.mjs', 'scripts/test.mjs', 'scripts/setup/supported-node.mjs'])(
    'can parse and link %s, even as Node 12',
    (file) => expect(codeOf(file)).not.toMatch(/\?\.|\?\?|^(\S.*)?\bawait\b|^import .* from '(?!node:)/m),
  )
})

describe.runIf(process.platform === 'linux')('the window', () => {
  const ABORTS = `echo '[7:FATAL:setuid_sandbox_host.cc(163)] The SUID sandbox helper binary was found' >&2; exit 133`
  const OPENS = 'case $1 in --ozone-platform=headless) ;; *) echo "OPENED $*" ;; esac'

  /** In a checkout that needs no set-up, whose Electron is a shell script. */
  function inCheckout(words: readonly string[], electron: string, userId = 1000) {
    const root = temporaryFolder()
    for (const folder of ['scripts/setup', 'scripts/start'])
      cpSync(inRoot(folder), path.join(root, folder), { recursive: true })
    for (const [name, content] of Object.entries({
      'package-lock.json': '{"packages":{}}',
      'node_modules/.package-lock.json': '{"packages":{}}',
      'scripts/build.mjs': 'export const buildApp = () => {}',
      'scripts/setup/packages.mjs':
        'const none = () => []; export { none as NEEDS, none as findCommand, none as requireNeeds, none as wishFor }',
      'scripts/for-tests.mjs': `console.log(await (await import('./setup/steps.mjs')).prepareWindowTests())`,
      'out/main/serve.js': `console.log('SERVED', ...process.argv.slice(2))`,
      'dist/electron': `#!/bin/sh\n[ "$1" != -e ] || exec echo '@{"version":"45.0.0","napi":10}@'\n${electron}`,
    })) {
      mkdirSync(path.dirname(path.join(root, name)), { recursive: true })
      writeFileSync(path.join(root, name), content, { mode: 0o755 })
    }
    return run(root, `process.getuid = () => ${userId}`, words, {
      PATH: '/usr/bin:/bin',
      DISPLAY: ':0',
      ELECTRON_OVERRIDE_DIST_PATH: path.join(root, 'dist'),
      QUORATE_CACHE_DIR: path.join(root, 'cache'),
    })
  }
  const start = (electron: string, ...words: string[]) => inCheckout(['scripts/start/main.mjs', ...words], electron)

  test('opens with its sandbox where that works', () => {
    expect(start(OPENS).stdout).toMatch(/^OPENED [^ ]+$/m)
  })

  test('gives way to the server, with the options and a remedy, where its sandbox aborts', () => {
    const { status, stdout } = start(ABORTS, '--port', '8440')
    expect(status).toBe(0)
    expect(stdout).toMatch(/sudo [^]*^SERVED --port 8440$/m)
    expect(stdout).not.toMatch(/sysctl|--no-sandbox/)
  })

  test('fails there with --desktop', () => {
    expect(start(ABORTS, '--desktop')).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining('sudo ') as unknown,
    })
  })

  test('opens for root, who has no sandbox, only with --desktop', () => {
    expect(inCheckout(['scripts/start/main.mjs'], OPENS, 0).stdout).toMatch(/^SERVED$/m)
    expect(inCheckout(['scripts/start/main.mjs', '--desktop'], OPENS, 0).stdout).toMatch(/^OPENED/m)
  })

  test('has its tests skipped aloud where its sandbox aborts', () => {
    expect(inCheckout(['scripts/for-tests.mjs'], ABORTS).stdout).toMatch(/sudo [^]*SKIPPED.*\nnull\n$/)
  })

  test('gets an AppArmor profile for exactly its own path', () => {
    const { cure } = sandboxFailure({ executable: "/home/o'hara/[a] b/electron", dist: '' }, true) as { cure: string }
    const [printing = ''] = /printf.*(?= \| sudo)/.exec(cure) ?? []
    expect(spawnSync('sh', ['-c', printing], { encoding: 'utf8' }).stdout).toContain(
      String.raw` "/home/o'hara/\[a\] b/electron" `,
    )
  })
})
