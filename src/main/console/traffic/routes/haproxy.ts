/** The HAProxy of one route: a daemon in master-worker mode, with a private folder. Nothing ties it to the console. */
import { createHash } from 'node:crypto'
import { isUnspecifiedHost, parseServiceAddress } from '#contract/discovery'
import { errorText, redactMessage, t, TextError, truncate, type Text } from '#core/base'
import { shellQuote } from '#main/ssh'
import { retry } from '../../platform/time/wait'
import { isReason, RouteError, type ProxyHost } from './ports'
import { parseProcesses, parseSessions, parseWorker, steeringIdIn, type ProxyState } from './runtime'
import { MEMORY_FILE, primeCommand } from './steering/script'

const FILE = 'haproxy.cfg'
const RESPONSE_TIMEOUT_MS = 5_000
const RESPONSE_CHARACTERS_MAX = 16 * 1024 * 1024
/** A line of commands must fit HAProxy's buffer of 16 KB. */
const COMMANDS_PER_LINE = 20
const SOCKET_PATH_BYTES_MAX = 90
const LOAD_WAIT = { timeoutMs: 10_000, intervalMs: 20 }
const MISSING = 127
const BIND_FAILURE = /cannot bind socket \((.*?)\)/

/** Debian installs it outside an ordinary user's PATH. */
const FIND_PROGRAM = `PATH=$PATH:/usr/sbin:/usr/local/sbin:/usr/local/bin:/opt/homebrew/bin
haproxy=$(command -v "\${QUORATE_HAPROXY:-haproxy}") && [ -x "$haproxy" ] || exit ${MISSING}`

/** The process must name this folder's file, because its id may have been reused. */
const IS_RUNNING = `pid=$(cat pid 2>/dev/null)
is_running() {
  [ -n "$pid" ] && { tr '\\0' ' ' <"/proc/$pid/cmdline" || ps -ww -o args= -p "$pid"; } 2>/dev/null |
    grep -qF -- "$PWD/${FILE}"
}
stop() {
  for signal in TERM KILL; do
    is_running && kill -s $signal "$pid" && kill -s CONT "$pid"
    i=0; while is_running && [ $((i += 1)) -lt 100 ]; do sleep 0.03; done
  done 2>/dev/null
}`

interface Layout {
  readonly folder: string
  readonly socket: string
  readonly isRoot: boolean
}

/** Returns HAProxy's errors, without its prefixes. They may quote its configuration, so they are redacted. */
function alertsIn(output: string): string {
  const alerts = Array.from(output.matchAll(/^\[ALERT\].*?\) : (.*)$/gm), ([, text]) => text)
  return redactMessage(truncate((alerts.length > 0 ? alerts.join(' ') : output).trim(), 500))
}

export class Haproxy {
  readonly #host: ProxyHost
  readonly #folder: string
  #layout: Layout | null = null
  #hasLua: boolean | undefined

  /** `folder` is absolute, or relative to the user's home. */
  constructor(host: ProxyHost, folder: string) {
    this.#host = host
    this.#folder = folder
  }

  async layout(): Promise<Layout> {
    if (this.#layout) return this.#layout
    const { output } = await this.#host.run('printf "%s\\n" "$(id -u)" "$HOME"')
    const [uid = '', home = ''] = output.split('\n')
    const folder = this.#folder.startsWith('/') ? this.#folder : `${home}/${this.#folder}`
    const beside = `${folder}/master.sock`
    // HAProxy takes a comma as the end of the path.
    const fits = Buffer.byteLength(beside) <= SOCKET_PATH_BYTES_MAX && !/[,$]/.test(beside)
    const hash = createHash('sha256').update(folder).digest('hex').slice(0, 16)
    const socket = fits ? beside : `/tmp/quorate-route-${uid}-${hash}/master.sock`
    return (this.#layout = { folder, socket, isRoot: uid === '0' })
  }

  get file(): string {
    return `${this.#layout?.folder ?? this.#folder}/${FILE}`
  }

  async requireInstalled(): Promise<void> {
    if ((await this.#host.run(FIND_PROGRAM)).exitCode === MISSING) throw this.#notInstalled()
  }

  async hasLua(): Promise<boolean> {
    if (this.#hasLua !== undefined) return this.#hasLua
    const { exitCode, output } = await this.#host.run(`${FIND_PROGRAM}\n"$haproxy" -vv | grep -c +LUA`)
    if (exitCode === MISSING) throw this.#notInstalled()
    return (this.#hasLua = /^1$/m.test(output))
  }

  /** Prepares the memory of the steering. Workers that run as `nobody` can open it, and no other file. */
  async prime(server: string | null): Promise<void> {
    await this.#run(
      `${primeCommand(server)} || exit 1`,
      `[ "$(id -u)" != 0 ] || { chown 65534 ${MEMORY_FILE} && chgrp 65534 . && chmod 710 .; }`,
    )
  }

  /** Null if it does not run. Throws if it runs and does not answer. */
  async inspect(): Promise<ProxyState | null> {
    const state = await this.#read()
    if (!isReason(state)) return state
    const { folder, socket } = await this.layout()
    const { exitCode } = await this.#host.run(
      `cd ${shellQuote(folder)} 2>/dev/null || exit 1\n${IS_RUNNING}\nis_running && [ -S ${shellQuote(socket)} ]`,
    )
    // It may be reloading.
    return exitCode === 0 ? this.#loaded(() => true, RESPONSE_TIMEOUT_MS / 5) : null
  }

  /** Sends commands of the master's command line, and returns the responses. */
  async send(commands: readonly string[]): Promise<string> {
    let responses = ''
    for (let i = 0; i < commands.length; i += COMMANDS_PER_LINE)
      responses += await this.#exchange(commands.slice(i, i + COMMANDS_PER_LINE))
    return responses
  }

  /** Replaces the configuration once HAProxy has accepted it. Returns false if the file had this text already. */
  async write(text: string, files: Readonly<Record<string, string>> = {}): Promise<boolean> {
    const writes = Object.entries(files).map(
      ([name, content]) => `printf %s ${shellQuote(content)} >next && mv next ${shellQuote(name)} || exit 1`,
    )
    const output = await this.#run(
      ...writes,
      `printf %s ${shellQuote(text)} >next || exit 1`,
      `if cmp -s next ${FILE}; then rm next; exit; fi`,
      `"$haproxy" -c -f next && mv next ${FILE} && echo replaced`,
    )
    return output.includes('replaced')
  }

  async start(listen: string): Promise<ProxyState> {
    const { socket } = await this.layout()
    const socketFolder = shellQuote(socket.slice(0, socket.lastIndexOf('/')))
    await this.#run(
      `mkdir -p ${socketFolder} && [ -O ${socketFolder} ] && [ ! -L ${socketFolder} ] ||`,
      `  { echo ${socketFolder} belongs to another user.; exit 1; }`,
      IS_RUNNING,
      // One that has lost its socket.
      'stop',
      `"$haproxy" -W -D -f "$PWD/${FILE}" -p pid -S ${shellQuote(`${socket},mode,600`)} >start.log 2>&1 ||`,
      '  { cat start.log; exit 1; }',
    ).catch((error: unknown) => {
      const reason = BIND_FAILURE.exec(String(error))?.[1]
      throw reason === undefined ? error : this.#notOpened(listen, reason)
    })
    return this.#loaded(({ steering }) => steering?.isSettled !== false)
  }

  /** Throws if it could not move to another IP address at its port. A reload that cannot bind pauses the port. */
  async requireMovable(from: string, to: string): Promise<void> {
    const [wasAny, isAny] = [from, to].map((each) => isUnspecifiedHost(parseServiceAddress(each)?.host ?? ''))
    const port = (parseServiceAddress(to)?.port ?? 0).toString(16).padStart(4, '0')
    // The last line always fails, so the trial serves nothing.
    const trial = ['global', 'noreuseport', 'maxconn 1', 'listen trial', `bind ${to}`, 'bind /dev/null/trial']
    const output = await this.#run(
      `printf '%s\\n' ${trial.map(shellQuote).join(' ')} >trial.cfg; "$haproxy" -db -f trial.cfg 2>&1; rm trial.cfg`,
      `echo "listeners $(cat /proc/net/tcp${to.startsWith('[') ? '*' : ''} | grep -ciE ':${port} 0+:0000 0A')"`,
    )
    const [reason, listeners] = [BIND_FAILURE.exec(output)?.[1], Number(/^listeners (\d+)/m.exec(output)?.[1])]
    // A wildcard address collides with the proxy's own listener, which a reload takes over.
    const isOwn = /in use/i.test(reason ?? '') && (wasAny || isAny) && listeners <= 1
    if (reason !== undefined && !isOwn) throw this.#notOpened(to, reason)
  }

  /** Loads the file into a new worker, which takes over the port. Open connections stay with the former one. */
  async reload({ workerPid }: ProxyState): Promise<ProxyState> {
    // The master closes the connection without a response.
    await this.#exchange(['reload']).catch(() => '')
    return this.#loaded((state) => state.workerPid !== workerPid)
  }

  /**
   * Reloads the proxy after so many seconds unless `disarm` comes first. A reload ends a hold, so none outlasts a
   * console that dies.
   */
  async arm(seconds: number): Promise<void> {
    await this.#run(
      IS_RUNNING,
      'rm -f hold.*; : >hold.$$',
      `( trap '' HUP INT; i=0; while [ -e hold.$$ ] && [ $((i += 1)) -le ${seconds} ]; do sleep 1; done`,
      '  rm hold.$$ && is_running && kill -s USR2 "$pid" ) >/dev/null 2>&1 &',
    )
  }

  async disarm(): Promise<void> {
    await this.#run('rm -f hold.*')
  }

  /** Stops it, and deletes its folder. The port closes at once, and open connections get `drainSeconds` to finish. */
  async remove(drainSeconds = 0): Promise<void> {
    const { folder, socket } = await this.layout()
    const { exitCode } = await this.#host.run(
      [
        `cd ${shellQuote(folder)} 2>/dev/null || exit 0`,
        IS_RUNNING,
        `[ ${drainSeconds} = 0 ] || { is_running && kill -s USR1 "$pid"; }`,
        `end=$(($(date +%s) + ${drainSeconds})); while is_running && [ "$(date +%s)" -lt $end ]; do sleep 0.1; done`,
        'stop; is_running && exit 1',
        `rm -f ${shellQuote(socket)}; rmdir ${shellQuote(socket.slice(0, socket.lastIndexOf('/')))} 2>/dev/null`,
        `cd / && rm -rf ${shellQuote(folder)}`,
      ].join('\n'),
    )
    if (exitCode !== 0) throw new TextError(t`HAProxy could not be stopped on ${this.#host.name}.`)
  }

  /** Runs lines in the folder, which it creates. */
  async #run(...lines: readonly string[]): Promise<string> {
    const folder = shellQuote((await this.layout()).folder)
    const { exitCode, output } = await this.#host.run(
      [FIND_PROGRAM, `umask 077; mkdir -p ${folder} && cd ${folder} || exit 1`, ...lines].join('\n'),
    )
    if (exitCode === 0) return output
    if (exitCode === MISSING) throw this.#notInstalled()
    throw new RouteError(
      'proxy-failed',
      t`HAProxy could not be set up on ${this.#host.name}: ${alertsIn(output)}`,
      t`Quorate needs HAProxy 2.6 or newer, and a writable folder.`,
    )
  }

  #notOpened(listen: string, reason: string): RouteError {
    return new RouteError(
      /in use/i.test(reason) ? 'port-in-use' : 'proxy-failed',
      t`${listen} cannot be opened on ${this.#host.name}: ${reason.toLowerCase()}.`,
      t`Choose a free port above 1023, on one of that machine’s addresses.`,
    )
  }

  #notInstalled(): RouteError {
    return new RouteError(
      'no-haproxy',
      t`HAProxy is not installed on ${this.#host.name}.`,
      t`Install the package haproxy, 2.6 or newer: apt install haproxy, dnf install haproxy, or brew install haproxy.`,
    )
  }

  async #loaded(isLoaded: (state: ProxyState) => boolean, timeoutMs = LOAD_WAIT.timeoutMs): Promise<ProxyState> {
    const isPending = (state: ProxyState | Text): boolean => isReason(state) || !isLoaded(state)
    const state = await retry(() => this.#read(), isPending, { ...LOAD_WAIT, timeoutMs })
    if (!isReason(state) && isLoaded(state)) return state
    throw new RouteError(
      'proxy-failed',
      isReason(state)
        ? t`HAProxy on ${this.#host.name} is not responding: ${state}`
        : t`HAProxy on ${this.#host.name} did not reload.`,
      t`If HAProxy is hung, kill it: Quorate will restart it. If it runs on an SSH host, check that the host allows UNIX socket forwarding.`,
    )
  }

  /** Resolves to the reason if it does not answer. */
  async #read(): Promise<ProxyState | Text> {
    try {
      const processes = parseProcesses(await this.#exchange(['show proc']))
      if (processes === null) return t`HAProxy has no worker process.`
      const [workerPid, ...formerPids] = processes.workers
      const info = await this.#exchange([`@!${workerPid} show info`])
      // The proxy may decide between the two. In this order, the weights are never older than its decision.
      const shown = [...(steeringIdIn(info) === undefined ? [] : ['steering show']), 'show stat']
      const worker = parseWorker(info + (await this.#exchange(shown.map((each) => `@!${workerPid} ${each}`))))
      if (worker === null) return t`HAProxy is not reporting statistics.`
      const former = await Promise.all(
        formerPids.map(async (pid) => parseSessions(await this.#exchange([`@!${pid} show sess`]).catch(() => ''), pid)),
      )
      return { ...worker, masterPid: processes.master, workerPid, formerSessions: former.flat() }
    } catch (error) {
      if (error instanceof RouteError) throw error
      return errorText(error)
    }
  }

  async #exchange(commands: readonly string[]): Promise<string> {
    const stream = await this.#host.dial({ path: (await this.layout()).socket })
    if (isReason(stream)) throw new TextError(stream)
    return new Promise((resolve, reject) => {
      let response = ''
      const end = (error?: Error): void => {
        clearTimeout(timer)
        stream.destroy()
        if (error) reject(error)
        else resolve(response)
      }
      const timer = setTimeout(end, RESPONSE_TIMEOUT_MS, new TextError(t`The HAProxy socket timed out.`))
      stream.setEncoding('utf8').on('data', (text: string) => {
        response += text
        if (response.length > RESPONSE_CHARACTERS_MAX) end()
      })
      stream.once('end', () => end()).once('close', () => end())
      stream.write(`${[...commands, 'quit'].join('; ')}\n`)
    })
  }
}
