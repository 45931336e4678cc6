/** A machine made of namespaces: its own network, processes, name, home, /tmp and data volume. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { shellQuote } from '#main/ssh/shell'
import { fileText, type Place } from '../recipes/place'
import { PATIENCE_MS } from '../integration/engines/support/servers'
import { built } from '../integration/support/built'
import { childrenOf, processTree } from '../integration/support/processes'
import type { Ended } from '../integration/support/quorate'
import { until } from '../integration/support/until'

/** Every host's data volume. */
export const DATA = '/run/data'
export const HOME = '/run/home'
const NAMESPACES = ['--net', '--mount', '--uts', '--ipc', '--pid']
const CHECKOUTS = [path.join(import.meta.dirname, '../..'), process.env['QUORATE_TEST_CHECKOUT'] ?? []].flat()
const ENVIRONMENT = {
  PATH: `${path.dirname(process.execPath)}:${process.env['PATH'] ?? ''}:/usr/sbin`,
  HOME,
  LANG: 'C.UTF-8',
  NODE_COMPILE_CACHE: path.join(built.directory, 'compile-cache'),
}

/** Ends a fault. */
export type Heal = () => Promise<void>

export interface ServiceOptions {
  /** It gets the data volume. */
  readonly user?: string
  readonly stopSignal?: 'TERM' | 'INT'
}

/** The prefix of a shell command that runs as `user`. */
export const asUser = (user: string): string =>
  `setpriv --reuid=${user} --regid=${user} --clear-groups env HOME=${DATA}`

function untilReady(child: ChildProcessWithoutNullStreams): Promise<unknown> {
  const failure = text(child.stderr).then((output) =>
    Promise.reject(new Error(`${child.spawnargs.join(' ')}: ${output}`)),
  )
  return Promise.race([once(child.stdout, 'data'), failure])
}

function unlessEnded<Value>(action: () => Value): Value | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}

export class Host {
  readonly name: string
  readonly address: string
  readonly services = new Set<string>()
  /** Further variables for the programs and services that start from now on. */
  readonly environment: Record<string, string> = {}
  readonly #directory: string
  readonly #keeper: ChildProcessWithoutNullStreams
  readonly #ended: Promise<unknown>
  readonly ready: Promise<unknown>
  #initPid: number | undefined
  #relay: Promise<unknown> | undefined

  constructor(name: string, address: string, directory: string, volumeMb: number) {
    this.name = name
    this.address = address
    this.#directory = directory
    const init = [path.join(import.meta.dirname, 'init.sh'), name, directory, built.directory, ...CHECKOUTS]
    this.#keeper = spawn('unshare', [...NAMESPACES, '--fork', '--kill-child', '--mount-proc', 'bash', ...init], {
      env: { ...ENVIRONMENT, VOLUME_MB: String(volumeMb) },
    })
    this.#ended = once(this.#keeper, 'exit').then(() => (this.#initPid = undefined))
    this.ready = untilReady(this.#keeper).then(() => ([this.#initPid] = childrenOf(Number(this.#keeper.pid))))
  }

  /** Of its first process, as this machine numbers it. */
  get pid(): number {
    if (this.#initPid === undefined) throw new Error(`The host ${this.name} is not up.`)
    return this.#initPid
  }

  /** Runs a program as root. `kill` and `freeze` spare it. */
  async exec(argv: readonly string[], input = ''): Promise<Ended> {
    const child = this.spawn(argv)
    child.stdin.on('error', () => undefined).end(input)
    const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    return { code: code as number | null, stdout, stderr }
  }

  /** Runs a shell script in the data volume, and returns what it printed. Rejects if it fails. */
  async run(script: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await this.exec(['sh', '-ec', `cd ${DATA}\n${script}`], input)
    if (code !== 0) throw new Error(`Exit code ${code} on ${this.name}: ${script}\n${stdout}${stderr}`)
    return stdout.trim()
  }

  /** Relative paths start at the data volume. */
  read(file: string): string {
    return readFileSync(this.#outside(file), 'utf8')
  }

  sizeOf(file: string): number {
    return statSync(this.#outside(file)).size
  }

  write(file: string, content: string): void {
    writeFileSync(this.#outside(file), content)
  }

  /** Connects from this host. If that fails, the socket closes. */
  async dial(address: string, port: number): Promise<Socket> {
    const file = path.join(this.#directory, `${this.name}.sock`)
    await (this.#relay ??= untilReady(
      this.spawn([process.execPath, path.join(import.meta.dirname, 'relay.mjs'), file]),
    ))
    const socket = connect(file).on('error', () => undefined)
    await once(socket, 'connect')
    socket.write(`${address} ${port}\n`)
    return socket
  }

  /** Defines a service, and starts it. On the host, `/run/service start|stop NAME` controls it. */
  async serve(
    service: string,
    argv: readonly string[],
    { user, stopSignal = 'TERM' }: ServiceOptions = {},
  ): Promise<void> {
    const command = `${user === undefined ? '' : asUser(user)} ${argv.map(shellQuote).join(' ')}`
    this.services.add(service)
    this.write(
      `/run/services/${service}.sh`,
      `cd ${DATA}\nexport PATH=${shellQuote(ENVIRONMENT.PATH)}\nexec ${command}\n`,
    )
    this.write(`/run/services/${service}.signal`, stopSignal)
    this.write(`/run/services/${service}.log`, '')
    if (user !== undefined) await this.run(`chown -R ${user}: ${DATA}`)
    await this.start(service)
  }

  /** For a recipe. Its tools run as root, or as `toolUser`. */
  place(service: string, { toolUser, ...options }: ServiceOptions & { toolUser?: string } = {}): Place<Promise<void>> {
    const prefix = toolUser === undefined ? [] : [asUser(toolUser)]
    return {
      name: this.name,
      run: (command) => this.run([...prefix, ...command.map(shellQuote)].join(' ')),
      write: (file, lines) => this.write(file, fileText(lines)),
      serve: (command, env) => {
        const launcher = env ? ['env', ...Object.entries(env).map(([name, value]) => `${name}=${value}`)] : []
        return this.serve(service, [...launcher, ...command], options)
      },
    }
  }

  async start(service: string): Promise<void> {
    await this.run(`/run/service start ${service} now`)
  }

  async stop(service: string): Promise<void> {
    await this.run(`/run/service stop ${service} now`)
  }

  /** Starts every service that does not run. */
  async boot(): Promise<void> {
    for (const service of this.services) await this.start(service)
  }

  log(service: string): string {
    return this.read(`/run/services/${service}.log`)
  }

  runs(service: string): boolean {
    return existsSync(this.#outside(`/proc/${this.read(`/run/services/${service}.pid`).trim()}`))
  }

  /**
   * SIGKILL for a service or program with its descendants, or for all. The host's kernel still responds, so a power
   * failure also needs `Bed.drop`. Healing starts the services that it ended.
   */
  async kill(program?: string): Promise<Heal> {
    const services = [...this.services].filter((service) => (program ?? service) === service && this.runs(service))
    await this.freeze(program)
    const killed = this.#signal('SIGKILL', program)
    await until(
      `the end of ${program ?? this.name}`,
      PATIENCE_MS,
      () => !killed.some((pid) => existsSync(`/proc/${pid}`)),
    )
    return async () => {
      for (const service of services) await this.start(service)
    }
  }

  async freeze(program?: string): Promise<Heal> {
    this.#signal('SIGSTOP', program)
    // For the children that were forked meanwhile.
    this.#signal('SIGSTOP', program)
    return () => this.thaw(program)
  }

  async thaw(program?: string): Promise<void> {
    this.#signal('SIGCONT', program)
  }

  /** Lets the host's services run for only `share` of the time, in periods of the given lengths by turns. */
  starve(share: number, periodsMs: readonly number[]): Heal {
    let isHealed = false
    const cycle = async (): Promise<void> => {
      while (!isHealed && this.#initPid !== undefined) {
        const pids = this.#processes(undefined)
        const hold = (signal: NodeJS.Signals, forMs: number): Promise<void> => {
          for (const pid of pids) unlessEnded(() => process.kill(pid, signal))
          return delay(forMs)
        }
        for (const periodMs of periodsMs) {
          await hold('SIGSTOP', (1 - share) * periodMs)
          await hold('SIGCONT', share * periodMs)
        }
      }
    }
    const cycling = cycle()
    return () => {
      isHealed = true
      return cycling
    }
  }

  /** Shrinks the data volume to what it holds, and takes whatever is freed later. */
  async fillDisk(): Promise<void> {
    await this.run(`mount -o remount,size=$(($(df -k --output=used . | tail -1) + 4096))k ${DATA}`)
    await this.serve('filler', ['sh', '-c', 'while :; do cat /dev/zero >>filler 2>/dev/null; sleep 0.5; done'])
  }

  /** Delays each flush to disk by the host's services. */
  async slowDisk(delayMs: number): Promise<Heal> {
    const calls = 'fsync,fdatasync,msync,sync_file_range'
    const flags = `-f -o /dev/null -e trace=${calls} -e inject=${calls}:delay_enter=${delayMs}ms`
    await this.serve('strace', ['strace', ...flags.split(' '), '-p', this.#innerPids().join()])
    await until(
      'strace to attach',
      PATIENCE_MS,
      () => this.log('strace').includes('attached'),
      () => this.log('strace'),
    )
    return () => this.stop('strace')
  }

  /** Lets each process of a service open only `spare` more files. */
  async limitOpenFiles(service: string, spare: number): Promise<void> {
    await this.run(`for pid in ${this.#innerPids(service).join(' ')}; do
      owner="setpriv $(stat -c '--reuid=%u --regid=%g' /proc/$pid) --clear-groups" || continue
      $owner prlimit --pid $pid --nofile=$(($(ls /proc/$pid/fd | wc -l) + ${spare})) || [ ! -d /proc/$pid ]
    done`)
  }

  /** Host commands wait before they act. `isDetached`: in a session of their own, as a job outlives its `systemctl`. */
  async slowCommands(delayMs: number, { isDetached = false } = {}): Promise<Heal> {
    this.write('/run/services/delay', `${delayMs / 1_000} ${isDetached ? 'setsid --fork --wait' : ''}\n`)
    return async () => this.write('/run/services/delay', '')
  }

  async close(): Promise<void> {
    this.#initPid = undefined
    this.#keeper.stdin.destroy()
    await this.#ended
  }

  #outside(file: string): string {
    return `/proc/${this.pid}/root${path.resolve(DATA, file)}`
  }

  /** Linux shares the processor among sessions. In this process's, a busy command would delay the writers. */
  spawn(argv: readonly string[]): ChildProcessWithoutNullStreams {
    return spawn('nsenter', [`--target=${this.pid}`, ...NAMESPACES, ...argv], {
      env: { ...ENVIRONMENT, ...this.environment },
      detached: true,
    })
  }

  #signal(signal: NodeJS.Signals, program: string | undefined): number[] {
    const pids = this.#processes(program)
    for (const pid of pids) unlessEnded(() => process.kill(pid, signal))
    return pids
  }

  /** As the host numbers them. */
  #innerPids(program?: string): string[] {
    return this.#processes(program).flatMap(
      (pid) => unlessEnded(() => /^NSpid:.*\t(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) ?? [],
    )
  }

  #processes(program: string | undefined): number[] {
    const servicePid = unlessEnded(() => this.read(`/run/services/${program}.pid`).trim())
    const pattern = new RegExp(`^(Name:\t${program}|NSpid:.*\t${servicePid})$`, 'm')
    const tree = processTree(this.pid)
    const below = (parent: number, isChosen: boolean): number[] =>
      tree
        .filter((each) => each.parent === parent)
        .flatMap(({ pid }) =>
          isChosen || pattern.test(unlessEnded(() => readFileSync(`/proc/${pid}/status`, 'utf8')) ?? '')
            ? [pid, ...below(pid, true)]
            : below(pid, false),
        )
    return below(this.pid, program === undefined)
  }
}
