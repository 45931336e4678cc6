/** Records a tape beside a test of real engines. The recorder is a console of its own, in another process. */
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import path from 'node:path'
import { createInterface } from 'node:readline'
import type { Writable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { declareWithLogs } from '../bed/causes/prepare'
import { PASSWORD } from '../bed/engine'
import type { Host } from '../bed/host'
import type { Site } from '../bed/site'
import type { Write } from '../integration/engines/support/operations-writer'
import { built } from '../integration/support/built'
import { bundle } from './bundle'
import { dateLines } from './logs'
import {
  EXTENSION,
  FOLDERS,
  PASSWORD_FILE,
  REDACTED_PASSWORD,
  saveTape,
  type Attachment,
  type Cue,
  type Setup,
  type Tape,
  type WriterRecord,
} from './tape'

/** Whether `agreement`, `faults` and `causes` record tapes. */
export const IS_TAPING = process.env['TAPES'] === '1'

const CHECKOUT = path.join(import.meta.dirname, '../..')
/** The pause before each event. */
const WAIT_MS = { fault: 8_000, attach: 18_000, verdict: 22_000, reopen: 8_000, end: 12_000 }
/** Without hosts and logs, there is less to learn. */
const LOOPBACK_WAIT_MS = { ...WAIT_MS, fault: 3_000, attach: 4_000, verdict: 18_000, end: 1_000 }
const LOG_CHECK_MS = 250
/** Nothing is sent to this address. */
const CHAT = { name: 'chat', kind: 'slack', url: 'https://chat.invalid/hook' }

/** Optimizing and collecting garbage would cost a recorder more than its polls do. */
const V8_FLAGS = ['--no-turbofan', '--single-threaded-gc', '--min-semi-space-size=16', '--no-flush-bytecode']

interface RecorderProcess {
  readonly input: Writable
  readonly confirmations: AsyncIterator<string>
}

/** Starting a recorder costs more than a tape does, so one on loopback stays for the next. It ends with this process. */
const idleRecorders: RecorderProcess[] = []

let bundled: Promise<string> | undefined
const recorderProgram = (): Promise<string> =>
  (bundled ??= bundle(path.join(import.meta.dirname, 'record-main.ts'), `${built.directory}/${randomUUID()}.mjs`))

async function startRecorder(host?: Host): Promise<RecorderProcess> {
  const argv = [...V8_FLAGS, await recorderProgram()]
  const { stdin, stdout, stderr } = host?.spawn([process.execPath, ...argv]) ?? spawn(process.execPath, argv)
  stderr.on('data', (text) => console.error(String(text)))
  stdin.on('error', () => undefined)
  return { input: stdin, confirmations: createInterface({ input: stdout })[Symbol.asyncIterator]() }
}

export const writerRecordOf = (writes: readonly Write[]): WriterRecord => ({
  acknowledgedMs: writes.map(({ atMs }) => Math.round(performance.timeOrigin + atMs)),
  primaries: [...new Set(writes.flatMap(({ member }) => member ?? []))],
})

/** Injects a fault, and marks it on the tape if there is one. */
export const injectOn = <Value>(taping: Taping | null, fault: () => Promise<Value>): Promise<Value> =>
  taping ? taping.inject(fault) : fault()

export class Taping {
  readonly #recorder: RecorderProcess
  readonly #setup: Setup
  readonly #waitMs: typeof WAIT_MS
  readonly #passwords: readonly string[]
  readonly #logs: readonly { host: Host; file: string; growth: [number, number][] }[]
  readonly #logTimer: NodeJS.Timeout
  #attached: Promise<unknown> | undefined

  /**
   * With host access and the logs of all services. Resolves once the cluster is healthy. `neighbour` is another cluster
   * on the same hosts.
   */
  static async onBed(site: Site, neighbour?: Site): Promise<Taping> {
    const declared = [
      ...declareWithLogs(site),
      ...(neighbour ? declareWithLogs(neighbour) : []).map((each) => ({ ...each, name: 'neighbour' })),
    ]
    const clusters = JSON.parse(JSON.stringify(declared).replaceAll(site.passwordFile, PASSWORD_FILE))
    const recorder = await startRecorder(site.bed.host('console'))
    const hosts = site.bed.hosts.filter(({ name }) => name !== 'console')
    return new Taping(recorder, { clusters, ...(neighbour && { receivers: [CHAT] }) }, [PASSWORD], hosts).#start()
  }

  /** Without host access. */
  static async onLoopback(setup: Attachment): Promise<Taping> {
    const { target } = setup
    const passwords = [target.auth, target.dbAuth].flatMap((login) => [login?.password, login?.secondPassword])
    const recorder = idleRecorders.pop() ?? (await startRecorder())
    return new Taping(
      recorder,
      setup,
      passwords.flatMap((each) => each || []),
      [],
    ).#start()
  }

  constructor(recorder: RecorderProcess, setup: Setup, passwords: string[], hosts: readonly Host[]) {
    this.#recorder = recorder
    this.#setup = setup
    this.#waitMs = 'target' in setup ? LOOPBACK_WAIT_MS : WAIT_MS
    this.#passwords = passwords
    this.#logs = hosts.flatMap((host) =>
      [...host.services].map((service) => ({ host, file: `/run/services/${service}.log`, growth: [] })),
    )
    this.#logTimer = setInterval(() => {
      for (const { host, file, growth } of this.#logs) growth.push([Date.now(), host.sizeOf(file)])
    }, LOG_CHECK_MS)
    recorder.input.write(`${JSON.stringify({ setup, password: passwords[0] ?? '' })}\n`)
  }

  /** Records the healthy cluster, and then injects the fault. */
  async inject<Value>(fault: () => Promise<Value>, healthyMs = this.#waitMs.fault): Promise<Value> {
    await delay(healthyMs)
    await this.#cue('fault')
    const value = await fault()
    await this.#cue('injected')
    this.#attached = delay(this.#waitMs.attach)
      .then(() => this.#cue('attach'))
      .then(() => delay(this.#waitMs.verdict))
    this.#attached.catch(() => undefined)
    return value
  }

  /** Waits until a console that attached late has had its time, repairs the fault, and records the aftermath. */
  async heal(repair?: () => Promise<unknown>): Promise<void> {
    await this.#attached
    await this.#cue('heal')
    await repair?.()
    await delay(this.#waitMs.reopen)
    await this.#cue('reopen')
    await delay(this.#waitMs.end)
  }

  /** For a fault that is never repaired. If the fault does not last for a late console, the judged time ends now. */
  async leave(lasts: () => Promise<boolean>, atLeastMs = this.#waitMs.attach): Promise<void> {
    await this.#cue('heal')
    await Promise.all([this.#attached, delay(atLeastMs)])
    if (await lasts()) await this.#cue('heal')
    await delay(this.#waitMs.end)
  }

  async save(name: string, facts: Pick<Tape, 'writer' | 'truth'>): Promise<void> {
    const recording = await this.#cue('end')
    if ('target' in this.#setup) idleRecorders.push(this.#recorder)
    this[Symbol.dispose]()
    const logs: Record<string, object> = {}
    for (const { host, file, growth } of this.#logs)
      logs[host.name] = { ...logs[host.name], [file]: dateLines(host.read(file), growth) }
    const redacted = (json: string) =>
      JSON.parse(this.#passwords.reduce((text, each) => text.replaceAll(each, REDACTED_PASSWORD), json))
    const tape = { ...facts, ...redacted(recording), ...redacted(JSON.stringify({ setup: this.#setup, logs })) }
    const folder = path.join(CHECKOUT, FOLDERS.fresh)
    mkdirSync(folder, { recursive: true })
    await saveTape(path.join(folder, name.toLowerCase().replace(/[^\w.]+/g, '-') + EXTENSION), tape)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#logTimer)
    if (!idleRecorders.includes(this.#recorder)) this.#recorder.input.end()
  }

  async #start(): Promise<this> {
    await this.#cue('start')
    return this
  }

  async #cue(cue: Cue): Promise<string> {
    this.#recorder.input.write(`${cue}\n`)
    const { done, value } = await this.#recorder.confirmations.next()
    if (!done) return value
    this[Symbol.dispose]()
    throw new Error(`The recorder ended before the cue ${cue}.`)
  }
}
