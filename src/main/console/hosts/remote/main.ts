/**
 * Entry point of the host daemon: one per user on a host, started by the bootstrap script. It listens on an owner-only
 * Unix socket, and exits when no agent runs and no console is connected.
 */
import { existsSync, linkSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { parseFromAgent } from '#contract/agent'
import { hostDaemonContract } from '#contract/host-daemon'
import { socketChannel } from '#wire/channel'
import { serveChannel } from '#wire/serve'
import './chinese'
import { childProcesses } from '../local/child-process'
import { localHost } from '../local/local-host'
import { freePort } from '../local/ports'
import { output } from '#main/terminal/output'
import { checkProgram } from './integrity'
import { HostDaemon } from './daemon'
import { REMOTE_PATHS } from './paths'

/** An idle daemon exits after this long. */
const IDLE_MS = 60_000
const CHECK_INTERVAL_MS = 5_000
/** Long enough to flush the last response. */
const EXIT_DELAY_MS = 100

const write = (text: string): void => output.err(`${new Date().toISOString()} ${text}\n`)
const log = { info: write, warn: write, error: write }

const bootId = (): string => {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    // Without /proc: the boot time, rounded to the minute.
    return String(Math.round((Date.now() / 1000 - os.uptime()) / 60))
  }
}

/** Resolves with true if a daemon accepts connections on the socket. */
const isListening = (socket: string): Promise<boolean> =>
  new Promise((resolve) => {
    const client = connect(socket, () => (client.destroy(), resolve(true)))
    client.on('error', () => resolve(false))
  })

/** Links the socket to its well-known name. Returns false if another daemon already owns the name. */
async function acquireSocketName(own: string, socket: string): Promise<boolean> {
  for (let tries = 0; tries < 3; tries += 1) {
    try {
      linkSync(own, socket)
      return true
    } catch {
      if (await isListening(socket)) return false
      // Stale socket of a killed daemon. Only one of several new daemons can rename it.
      try {
        renameSync(socket, `${own}.old`)
        rmSync(`${own}.old`, { force: true })
      } catch {
        /* another daemon won the race */
      }
    }
  }
  return false
}

const program = import.meta.dirname
const root = path.join(program, '..', '..')
const clusters = path.join(root, REMOTE_PATHS.clusters)

/** Removes Quorate's root folder. Returns false and removes nothing if a cluster has a folder here. */
function removeEverything(): boolean {
  if (existsSync(clusters) && readdirSync(clusters).length > 0) return false
  process.chdir('/')
  rmSync(root, { recursive: true, force: true })
  return true
}

async function main(): Promise<void> {
  process.umask(0o077)
  const own = path.basename(program)
  // Use relative socket paths: the limit is about 100 bytes, which the home folder alone may use up.
  process.chdir(root)
  const host = localHost({
    directory: clusters,
    parse: parseFromAgent,
    log,
    fork: async (name, version = own) => {
      const checked = await checkProgram(root, version, process.execPath)
      return checked.ok
        ? childProcesses({ agentEntry: path.join(path.dirname(program), version, REMOTE_PATHS.agent), log })(name)
        : checked
    },
  })
  const shutDown = (): void => {
    host.close()
    setTimeout(() => process.exit(0), EXIT_DELAY_MS)
  }
  const uninstall = (): boolean => {
    const isLeaving = removeEverything()
    if (isLeaving) shutDown()
    return isLeaving
  }
  const daemon = new HostDaemon({ host, bootId: bootId(), program: own, freePort, uninstall })
  const socket = `${process.pid}.sock`
  const server = createServer((client) => {
    client.on('error', () => undefined)
    serveChannel(socketChannel(client), hostDaemonContract, daemon.handlers(), { log })
  })
  rmSync(socket, { force: true })
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(socket, resolve))
  const isAcquired = await acquireSocketName(socket, REMOTE_PATHS.socket)
  rmSync(socket, { force: true })
  if (!isAcquired) process.exit(0)
  const inode = statSync(REMOTE_PATHS.socket).ino
  let idleSinceMs = performance.now()
  setInterval(() => {
    // No console can find this daemon if the folder was removed or another daemon owns the socket name.
    const isDiscoverable = statSync(REMOTE_PATHS.socket, { throwIfNoEntry: false })?.ino === inode
    if (!daemon.isEmpty || (isDiscoverable && (daemon.isWatched || daemon.hasRecentFailure)))
      idleSinceMs = performance.now()
    if (performance.now() - idleSinceMs < IDLE_MS) return
    if (isDiscoverable && uninstall()) return
    if (isDiscoverable) rmSync(REMOTE_PATHS.socket, { force: true })
    shutDown()
  }, CHECK_INTERVAL_MS)
}

process.on('SIGHUP', () => {
  /* the session that started the daemon has ended */
})
process.on('uncaughtException', (error) => write(`Unexpected error: ${error.stack ?? error.message}`))
await main()
