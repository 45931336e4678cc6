/** The npm package, installed into empty folders as a user would, and the main job in each. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { ALL_VARIANTS } from '../variants'
import { expectDiagnoses, expectFailover, type Quorate } from './jobs'

const PATIENCE = { timeout: 60_000, interval: 250 }
const GENERATED = ['.git', 'node_modules', 'out', 'dist', 'test-results']
const root = path.resolve(import.meta.dirname, '../..')
const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-npm-'))
afterAll(() => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }))

/** The path without the checkout's own commands. */
const SYSTEM_PATH = (process.env['PATH'] ?? '')
  .split(path.delimiter)
  .filter((entry) => !entry.includes('node_modules'))
  .join(path.delimiter)

function emptyFolder(name: string): string {
  mkdirSync(path.join(folder, name))
  return path.join(folder, name)
}

async function run(cwd: string, PATH: string, file: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(file, args, { cwd, env: { ...process.env, PATH } })).stdout
}

const install = (cwd: string, PATH: string, ...args: string[]): Promise<string> =>
  run(cwd, PATH, 'npm', 'install', '--prefix', cwd, '--prefer-offline', '--no-audit', ...args)

/** Returns a repository whose one commit is the source as it is now, committed or not. */
async function commitSource(): Promise<string> {
  const repository = emptyFolder('repository')
  cpSync(root, repository, { recursive: true, filter: (file) => !GENERATED.includes(path.relative(root, file)) })
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@quorate.invalid', '-c', 'commit.gpgsign=false']
  for (const args of [['init'], ['add', '.'], [...identity, 'commit', '--quiet', '--message', 'test']])
    await run(repository, SYSTEM_PATH, 'git', ...args)
  return repository
}

async function pack(): Promise<string> {
  const destination = mkdtempSync(path.join(folder, 'tarball-'))
  const name = await run(
    root,
    SYSTEM_PATH,
    'npm',
    'pack',
    '--pack-destination',
    destination,
    '--silent',
    '--ignore-scripts=false',
  )
  return path.join(destination, name.trim())
}

const filesOf = (prefix: string): string[] =>
  globSync('**', { cwd: prefix })
    .map((name) => `${name} ${statSync(path.join(prefix, name)).mtimeMs}`)
    .sort()

/** Serves the page, fails a local cluster over, and diagnoses without a console. */
async function expectMainJob(prefix: string, command: string, PATH: string): Promise<void> {
  const installed = filesOf(prefix)
  expect(installed.filter((name) => /node_modules\/(electron|vite)/.test(name))).toEqual([])
  const data = mkdtempSync(path.join(folder, 'data-'))
  const quorate: Quorate = (...words) =>
    run(folder, PATH, command, ...words, '--data', data).then(
      (stdout) => ({ code: 0, stdout, stderr: '' }),
      ({ code, stdout, stderr }) => ({ code, stdout, stderr }),
    )

  const serve = spawn(command, ['serve', '--data', data], {
    cwd: folder,
    env: { ...process.env, PATH },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const ended = once(serve, 'exit')
  onTestFinished(() => (serve.kill(), ended.then(() => {})))
  let greeting = ''
  serve.stdout.on('data', (text) => (greeting += String(text)))
  await expect.poll(() => greeting, PATIENCE).toContain('#token=')
  const address = /http\S+/.exec(greeting)?.[0] ?? ''
  const script = /<script[^>]+src="([^"]+)"/.exec(await (await fetch(address)).text())?.[1] ?? 'none'
  expect((await fetch(new URL(script, address))).status).toBe(200)

  await expectFailover(quorate)
  expect(existsSync(path.join(data, 'history.db'))).toBe(true)
  expect((await quorate('open', 'failover')).stdout).toContain('transactions lost')

  serve.kill()
  expect(await ended).toEqual([0, null])
  await expectDiagnoses(quorate, mkdtempSync(path.join(folder, 'diagnose-')))
  expect(filesOf(prefix)).toEqual(installed)
}

describe.skipIf(process.platform === 'win32')('the npm package', () => {
  it.runIf(ALL_VARIANTS)('installs globally from a git URL, and does the main job', async () => {
    const prefix = emptyFolder('global')
    await install(prefix, SYSTEM_PATH, '--global', '--ignore-scripts=false', `git+file://${await commitSource()}`)
    await expectMainJob(prefix, path.join(prefix, 'bin/quorate'), SYSTEM_PATH)
  })

  it('installs locally from its tarball, without scripts, and does the main job', async () => {
    const prefix = emptyFolder('local')
    await install(prefix, SYSTEM_PATH, '--ignore-scripts', await pack())
    const command = path.join(prefix, 'node_modules/.bin/quorate')
    await expectMainJob(prefix, command, SYSTEM_PATH)
    expect(existsSync(path.join(prefix, 'node_modules/quorate/resources/linux/quorate.service'))).toBe(true)

    // This is what npm installs from git with ignore-scripts on.
    rmSync(path.join(prefix, 'node_modules/quorate/out'), { recursive: true })
    await expect(run(folder, SYSTEM_PATH, command, '--version')).rejects.toMatchObject({
      code: 6,
      stderr: expect.stringContaining('--ignore-scripts=false') as string,
    })
  })
})
