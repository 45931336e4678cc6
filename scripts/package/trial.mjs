// The package as a user gets it, for its test and for the benchmark of the start: built, installed, run by an ordinary
// user, removed.
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, chownSync, existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { isRoot } from '../setup/launch.mjs'
import { withLock } from '../setup/lock.mjs'
import { inRoot } from '../setup/places.mjs'
import { run } from '../setup/run.mjs'

const NOBODY = { uid: 65_534, gid: 65_534 }
const SYSTEM = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' }
const TRACES = [
  '/opt/Quorate',
  '/usr/bin/quorate',
  '/usr/share/applications/quorate.desktop',
  '/etc/apparmor.d/quorate',
]
/** What dpkg says where the machine is at fault and not the package. */
const CANNOT_INSTALL = /\block(ed)?\b|Read-only file system|requires (superuser|read\/write)/
/**
 * Removes the package once its input closes, as it does however this process ends. Another dpkg may hold the lock for a
 * while.
 */
const REMOVE = 'read -r _; for _ in $(seq 60); do dpkg --purge quorate && break; sleep 1; done'

export const isInstalled = () =>
  TRACES.some((file) => lstatSync(file, { throwIfNoEntry: false })) ||
  /^.[^n]/.test(spawnSync('dpkg-query', ['-Wf', '${db:Status-Abbrev}', 'quorate'], { encoding: 'utf8' }).stdout)

/** `whyNot` is null if the package was installed. */
async function install(deb) {
  const not = (whyNot) => ({ whyNot, remove: async () => {} })
  if (isInstalled()) return not('a Quorate is installed already')
  if (!isRoot()) return not('only root installs packages')
  // dpkg takes an empty /opt away with its last package.
  const remover = spawn('sh', ['-c', existsSync('/opt') ? `${REMOVE}; mkdir -pm 755 /opt` : REMOVE], {
    env: SYSTEM,
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  const removed = once(remover, 'exit')
  const remove = async () => void (remover.stdin.destroy(), await removed)
  const { code, text } = await run('dpkg', ['--force-unsafe-io', '--install', deb], { env: SYSTEM })
  if (code === 0) return { whyNot: null, remove }
  if (!isInstalled()) remover.kill()
  await remove()
  if (CANNOT_INSTALL.test(text)) return not(text.trim())
  throw new Error(`The package was not installed:\n${text}`)
}

/** Starts a program and keeps what it prints. */
function follow(file, args, options) {
  const child = spawn(file, args, options)
  const said = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr']) child[name].setEncoding('utf8').on('data', (text) => (said[name] += text))
  child.stdin.on('error', () => {})
  return { child, said, ended: once(child, 'close').then(([code, signal]) => ({ code: code ?? signal, ...said })) }
}

/** Under it, package.mjs takes whichever Electron its caller runs on, and marks the package as a trial. */
export const trialEnvironment = ({ dist }) => ({
  ...process.env,
  ELECTRON_OVERRIDE_DIST_PATH: dist,
  QUORATE_TRIAL_PACKAGE: '1',
})

async function buildDeb(folder, electron) {
  const args = [inRoot('scripts', 'package.mjs'), 'deb', '--fast', '--output', folder]
  const built = await run(process.execPath, args, { env: trialEnvironment(electron) })
  if (built.code !== 0) throw new Error(`The package was not built:\n${built.text}`)
  return path.join(
    folder,
    readdirSync(folder).find((name) => name.endsWith('.deb')),
  )
}

/**
 * Never touches a Quorate that is installed. Where this one cannot be, the files of the .deb are unpacked, and `whyNot`
 * tells why.
 *
 * @param {{ dist: string }} electron
 * @param {string} [builtDeb] a package that was built before
 */
export async function openTrial(electron, builtDeb) {
  // Root's own temporary folder may be closed to others.
  const folder = mkdtempSync(path.join(isRoot() ? '/tmp' : os.tmpdir(), 'quorate-trial-'))
  const drop = () => rmSync(folder, { recursive: true, force: true, maxRetries: 10 })
  process.once('exit', drop)
  chmodSync(folder, 0o755)
  const deb = builtDeb ?? (await buildDeb(folder, electron))
  /** @type {Awaited<ReturnType<typeof install>>} */
  const { whyNot, remove } = await withLock('install', () => install(deb))
  const root = whyNot === null ? '/' : path.join(folder, 'root')
  if (whyNot !== null) execFileSync('dpkg-deb', ['--extract', deb, root])

  const [home, app, user] = [path.join(folder, 'home'), path.join(root, 'opt/Quorate'), isRoot() ? NOBODY : {}]
  mkdirSync(home)
  if (isRoot()) chownSync(home, NOBODY.uid, NOBODY.gid)
  const environment = {
    HOME: home,
    TMPDIR: home,
    LANG: 'C.UTF-8',
    PATH: whyNot === null ? SYSTEM.PATH : `${app}/bin:${SYSTEM.PATH}`,
  }
  const started = []
  return {
    folder,
    deb,
    root,
    app,
    home,
    whyNot,
    remove,
    /** By namespaces of the user, or by those of the setuid helper. Some containers allow neither. */
    hasSandbox:
      spawnSync('unshare', ['-Ur', 'true'], { ...user, cwd: '/', env: SYSTEM }).status === 0 ||
      (whyNot === null && spawnSync('unshare', ['-pnf', 'true']).status === 0),
    /** Starts `quorate` from the PATH, as the ordinary user unless `asCaller`. */
    start(args, { env = {}, file = 'quorate', asCaller = false } = {}) {
      const running = follow(file, args, { ...(asCaller ? {} : user), cwd: home, env: { ...environment, ...env } })
      started.push(running.child)
      return running
    },
    async close() {
      for (const child of started) child.kill('SIGKILL')
      await remove()
      drop()
    },
  }
}
