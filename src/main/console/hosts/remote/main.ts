/**
 * The keeper as a process: started by the entrance, one for each user of a host. It listens on a socket file that only
 * its owner can open, and ends by itself once nothing runs and no console is connected.
 */
import { existsSync, linkSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { parseFromAgent } from '../../../../contract/agent'
import { keeperContract } from '../../../../contract/keeper'
import { socketChannel } from '../../../../wire/channel'
import { serveChannel } from '../../../../wire/serve'
import { childProcesses } from '../local/child-process'
import { localHost } from '../local/local-host'
import { freePort } from '../local/ports'
import { checkProgram } from './integrity'
import { Keeper } from './keeper'
import { REMOTE_PLACES } from './places'

/** A keeper that nobody needs ends after this long. */
const IDLE_MS = 60_000
const LOOK_MS = 5_000
/** Long enough for the last answer to leave. */
const EXIT_DELAY_MS = 100

const write = (text: string): void => void process.stderr.write(`${new Date().toISOString()} ${text}\n`)
const log = { info: write, warn: write, error: write }

const bootId = (): string => {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    // Elsewhere: when the system started, to the minute.
    return String(Math.round((Date.now() / 1000 - os.uptime()) / 60))
  }
}

/** Resolves with true if a keeper answers there. */
const answers = (socket: string): Promise<boolean> =>
  new Promise((resolve) => {
    const caller = connect(socket, () => (caller.destroy(), resolve(true)))
    caller.on('error', () => resolve(false))
  })

/** Links the socket to its well-known name. Returns false if another keeper has the name already. */
async function claim(own: string, socket: string): Promise<boolean> {
  for (let tries = 0; tries < 3; tries += 1) {
    try {
      linkSync(own, socket)
      return true
    } catch {
      if (await answers(socket)) return false
      // Its keeper was killed. Only one of several new keepers can rename the file.
      try {
        renameSync(socket, `${own}.old`)
        rmSync(`${own}.old`, { force: true })
      } catch {
        /* another one was faster */
      }
    }
  }
  return false
}

const program = import.meta.dirname
const root = path.join(program, '..', '..')
const clusters = path.join(root, REMOTE_PLACES.clusters)

/** Returns false, and leaves everything, if a cluster has a folder here. */
function removeEverything(): boolean {
  if (existsSync(clusters) && readdirSync(clusters).length > 0) return false
  process.chdir('/')
  rmSync(root, { recursive: true, force: true })
  return true
}

async function main(): Promise<void> {
  process.umask(0o077)
  const own = path.basename(program)
  // Socket files have short names: the system takes no more than about 100 bytes, and a home folder may need them.
  process.chdir(root)
  const host = localHost({
    directory: clusters,
    parse: parseFromAgent,
    log,
    fork: async (name, version = own) => {
      const checked = await checkProgram(root, version, process.execPath)
      return checked.ok
        ? childProcesses({ agentEntry: path.join(path.dirname(program), version, REMOTE_PLACES.agent), log })(name)
        : checked
    },
  })
  const end = (): void => {
    host.close()
    setTimeout(() => process.exit(0), EXIT_DELAY_MS)
  }
  const leave = (): boolean => {
    const isLeaving = removeEverything()
    if (isLeaving) end()
    return isLeaving
  }
  const keeper = new Keeper({ host, bootId: bootId(), program: own, freePort, leave })
  const socket = `${process.pid}.sock`
  const server = createServer((caller) => {
    caller.on('error', () => undefined)
    serveChannel(socketChannel(caller), keeperContract, keeper.handlers(), { log })
  })
  rmSync(socket, { force: true })
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(socket, resolve))
  const isMine = await claim(socket, REMOTE_PLACES.socket)
  rmSync(socket, { force: true })
  if (!isMine) process.exit(0)
  const inode = statSync(REMOTE_PLACES.socket).ino
  let idleSinceMs = performance.now()
  setInterval(() => {
    // If the folder was removed, or another keeper has the name, no console can find this one.
    const isFound = statSync(REMOTE_PLACES.socket, { throwIfNoEntry: false })?.ino === inode
    if (!keeper.isEmpty || (isFound && (keeper.isWatched || keeper.knowsOfFailure))) idleSinceMs = performance.now()
    if (performance.now() - idleSinceMs < IDLE_MS) return
    if (isFound && leave()) return
    if (isFound) rmSync(REMOTE_PLACES.socket, { force: true })
    end()
  }, LOOK_MS)
}

process.on('SIGHUP', () => {
  /* the session in which it was started has ended */
})
process.on('uncaughtException', (error) => write(`An error that nothing expected: ${error.stack ?? error.message}`))
await main()
