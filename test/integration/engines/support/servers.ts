/**
 * The processes of a real engine on loopback. `close` ends them and removes their folder; so does the end of this
 * process.
 */
import { execFile, execFileSync, spawn, type ChildProcess } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { fileText, type Command, type Place } from '#test/recipes/place'
import { isAlive } from '../../support/alive'
import { childrenOf } from '../../support/processes'
import { until } from '../../support/until'

/** Only patience: a machine may be slow and busy. */
export const PATIENCE_MS = 150_000
const TOOL_BYTES_MAX = 64 * 1024 * 1024

/** Returns whether all programs are there. If not, names their Debian packages: tests then skip, but fail in CI. */
export function installed(packages: string, ...programs: readonly string[]): boolean {
  const folders = [...(process.env['PATH'] ?? '').split(path.delimiter), '/usr/sbin']
  const missing = programs.filter((program) => !folders.some((folder) => existsSync(path.resolve(folder, program))))
  if (missing.length === 0) return true
  const message = `this machine lacks ${missing.join(', ')}. Install with: apt-get install ${packages}`
  if (process.env['CI']) throw new Error(`CI skips no test, and ${message}`)
  console.warn(`SKIPPED: ${message}`)
  return false
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch {
    // It has ended by itself.
  }
}

/** Stops a process and its descendants, each before its children are listed, so that none is missed. */
function freeze(pid: number): number[] {
  send(pid, 'SIGSTOP')
  return [pid, ...childrenOf(pid).flatMap(freeze)]
}

export class Servers {
  readonly directory: string
  readonly #as: { readonly uid: number; readonly gid: number } | undefined
  readonly #started = new Map<
    string,
    { readonly command: Command; readonly env: NodeJS.ProcessEnv; readonly child: ChildProcess }
  >()
  /** Descendants whose parent was killed alone. */
  readonly #orphans: number[] = []
  readonly #onExit = (): void => void this.#killAll()

  /** Where the tests run as root, servers and tools run as `user`. */
  constructor(name: string, user?: string) {
    const idOf = (flag: string): number => Number(execFileSync('id', [flag, user ?? '']))
    this.#as = user !== undefined && process.getuid?.() === 0 ? { uid: idOf('-u'), gid: idOf('-g') } : undefined
    this.directory = this.#own(mkdtempSync(path.join(os.tmpdir(), `quorate-${name}-`)))
    process.once('exit', this.#onExit)
  }

  /** `wrap` puts a launcher around the server's command. */
  place(name: string, wrap = (command: Command): Command => command): Place<void> {
    return {
      name,
      run: (command) => this.run(command),
      write: (file, lines) => void this.file(file, fileText(lines)),
      serve: (command, env) => this.start(name, wrap(command), env),
    }
  }

  pathOf(file: string): string {
    return path.resolve(this.directory, file)
  }

  folder(name: string): string {
    mkdirSync(path.join(this.directory, name), { recursive: true, mode: 0o700 })
    return this.#own(path.join(this.directory, name))
  }

  file(name: string, text: string): string {
    const file = this.pathOf(name)
    writeFileSync(file, text)
    chmodSync(file, 0o600)
    return this.#own(file)
  }

  /** Runs a tool to its end and returns what it printed. Rejects if it fails. */
  async run([program, ...argv]: Command, env: NodeJS.ProcessEnv = {}): Promise<string> {
    return (
      await promisify(execFile)(program, argv, {
        ...this.#options(env),
        timeout: PATIENCE_MS,
        maxBuffer: TOOL_BYTES_MAX,
      })
    ).stdout.trim()
  }

  start(name: string, command: Command, env: NodeJS.ProcessEnv = {}): void {
    const log = openSync(path.join(this.directory, `${name}.log`), 'a')
    const child = spawn(command[0], command.slice(1), { ...this.#options(env), stdio: ['ignore', log, log] })
    closeSync(log)
    this.#started.set(name, { command, env, child })
  }

  /** Starts a server again as it was started before. */
  restart(name: string): void {
    const { command, env } = this.#server(name)
    this.start(name, command, env)
  }

  /** SIGKILL, also for its descendants unless `isAlone`. */
  async kill(name: string, isAlone = false): Promise<void> {
    const [pid = 0, ...descendants] = this.pause(name)
    const doomed = isAlone ? [pid] : [pid, ...descendants]
    for (const each of doomed.filter(Boolean)) send(each, 'SIGKILL')
    if (isAlone) for (const each of descendants) send(each, 'SIGCONT')
    if (isAlone) this.#orphans.push(...descendants)
    await until(`${name} to end`, PATIENCE_MS, () =>
      doomed.every((each) => each === 0 || !existsSync(`/proc/${each}`) || (each !== pid && !isAlive(each))),
    )
  }

  /** Null unless it runs. */
  pidOf(name: string): number | null {
    const { pid = null, exitCode, signalCode } = this.#server(name).child
    return exitCode === null && signalCode === null ? pid : null
  }

  /** SIGSTOP, also for its descendants. Returns their ids. */
  pause(name: string): number[] {
    const pid = this.pidOf(name)
    return pid === null ? [] : freeze(pid)
  }

  resume(name: string): void {
    for (const pid of this.pause(name)) send(pid, 'SIGCONT')
  }

  logOf(name: string): string {
    return readFileSync(path.join(this.directory, `${name}.log`), 'utf8')
  }

  async close(): Promise<void> {
    process.off('exit', this.#onExit)
    const killed = this.#killAll()
    await until('all servers to end', PATIENCE_MS, () => !killed.some(isAlive))
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 })
  }

  #killAll(): number[] {
    const all = [
      ...[...this.#started.keys()].flatMap((name) => this.pause(name)),
      ...this.#orphans.splice(0).filter(isAlive).flatMap(freeze),
    ]
    for (const pid of all) send(pid, 'SIGKILL')
    return all
  }

  #server(name: string) {
    const server = this.#started.get(name)
    if (server === undefined) throw new Error(`No server is called ${name}.`)
    return server
  }

  #options(env: NodeJS.ProcessEnv) {
    return {
      ...this.#as,
      cwd: this.directory,
      env: { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin`, HOME: this.directory, LANG: 'C.UTF-8', ...env },
    }
  }

  #own(file: string): string {
    if (this.#as !== undefined) chownSync(file, this.#as.uid, this.#as.gid)
    return file
  }
}
