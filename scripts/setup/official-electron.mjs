// Electron's own distribution, which the installer of the electron package downloads. Run as a script, this file tries
// that once.
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { SetupFailure } from './failure.mjs'
import { withLock } from './lock.mjs'
import { cacheDirectory, inRoot } from './places.mjs'

const DOWNLOAD_SILENT_MS_MAX = 15_000
const DOWNLOAD_POLL_MS = 500
/** Either variable would make the installer trust the mirror's digests instead of those in the electron package. */
const PINNED_CHECKSUMS = { electron_use_remote_checksums: '', npm_config_electron_use_remote_checksums: '' }

const packageFolder = () => inRoot('node_modules', 'electron')
const readIf = (file) => (existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined)

/** The official distribution, if the electron package has unpacked it. */
export function officialExecutable() {
  const wanted = JSON.parse(readFileSync(path.join(packageFolder(), 'package.json'), 'utf8')).version
  const name = readIf(path.join(packageFolder(), 'path.txt'))
  const version = readIf(path.join(packageFolder(), 'dist', 'version'))?.replace(/^v/, '')
  if (name === undefined || version !== wanted) return undefined
  const executable = path.join(packageFolder(), 'dist', name)
  return existsSync(executable) ? executable : undefined
}

const bytesUnder = (folder) =>
  readdirSync(folder, { recursive: true }).reduce(
    (sum, file) => sum + (statSync(path.join(folder, file), { throwIfNoEntry: false })?.size ?? 0),
    0,
  )

/** The installer uses a proxy only when told to. npm's own proxy counts too. */
function proxyVariables({ env } = process) {
  const proxy = env.https_proxy || env.HTTPS_PROXY || env.npm_config_https_proxy || env.npm_config_proxy
  return {
    NODE_USE_SYSTEM_CA: '1',
    ...(proxy && { HTTPS_PROXY: proxy, ELECTRON_GET_USE_PROXY: '1', NODE_USE_ENV_PROXY: '1' }),
  }
}

/**
 * Runs the electron package's own installer, and gives up when it stays silent: nothing arrives and nothing is
 * unpacked. Returns why it failed, if it did.
 */
function runInstaller() {
  const temporary = mkdtempSync(path.join(os.tmpdir(), 'quorate-electron-'))
  const child = spawn(process.execPath, [path.join(packageFolder(), 'install.js')], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...process.env, ...proxyVariables(), ...PINNED_CHECKSUMS, TMPDIR: temporary, TEMP: temporary },
  })
  let errors = ''
  child.stderr.on('data', (chunk) => (errors += chunk))
  let bytes = 0
  let heardAtMs = Date.now()
  const timer = setInterval(() => {
    const now = bytesUnder(temporary) + (existsSync(path.join(packageFolder(), 'dist')) ? 1 : 0)
    if (now !== bytes) heardAtMs = Date.now()
    bytes = now
    if (Date.now() - heardAtMs > DOWNLOAD_SILENT_MS_MAX) child.kill('SIGKILL')
  }, DOWNLOAD_POLL_MS)
  return new Promise((resolve) => {
    child.on('error', (error) => resolve(error.message))
    child.on('close', (code) =>
      resolve(/^.*Error.*/m.exec(errors)?.[0] ?? (code === null ? 'nothing arrived' : `exit code ${code}`)),
    )
  }).finally(() => {
    clearInterval(timer)
    rmSync(temporary, { recursive: true, force: true })
  })
}

/** Holds why the last download failed. Another mirror or proxy has another file. */
function failureFile({ env } = process) {
  const route = JSON.stringify([env.ELECTRON_MIRROR, env.npm_config_electron_mirror, proxyVariables()])
  return path.join(
    cacheDirectory(),
    `electron-unreachable-${createHash('sha256').update(route).digest('hex').slice(0, 12)}`,
  )
}

/** Why the last download failed, if it did. */
export const lastFailure = () => readIf(failureFile())

/** Afterwards there is an `officialExecutable` or a `lastFailure`. */
export const downloadOfficial = () =>
  withLock('official-electron', async () => {
    const reason = officialExecutable() === undefined ? await runInstaller() : ''
    const isAltered = reason.includes('did not match expected checksum')
    // The next start meets an altered download in the foreground, where it can say so.
    if (isAltered || officialExecutable() !== undefined) rmSync(failureFile(), { force: true })
    else writeFileSync(failureFile(), reason)
    if (isAltered)
      throw new SetupFailure(
        `The download of Electron does not match its pinned digest, so it was not unpacked (${reason}).`,
        'check ELECTRON_MIRROR and your proxy, or set ELECTRON_OVERRIDE_DIST_PATH to an unpacked Electron that you trust.',
      )
  })

/** For the next start, however soon this one ends. */
export function downloadInBackground() {
  spawn(process.execPath, [import.meta.filename], { detached: true, stdio: 'ignore', windowsHide: true }).unref()
}

if (import.meta.main) await downloadOfficial()
