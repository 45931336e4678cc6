/**
 * Node processes, forked at the console service's request. Each gets one end of a message channel and the service gets
 * the other, so their traffic bypasses the main process. They exit with the process that forked them.
 */
import { MessageChannelMain } from 'electron'
import type { MessagePortMain, UtilityProcess } from 'electron'
import type { FromHost, HostToAgent } from '#contract/host'
import { t } from '#core/base'
import type { ErrorLog } from './error-log'
import { endProgram, forkProgram } from './fork'

const AGENTS_MAX = 256

export type PostToConsole = (message: FromHost, port?: MessagePortMain) => void

export class Agents {
  readonly #running = new Map<number, UtilityProcess>()
  readonly #folder: string
  readonly #log: ErrorLog
  #ended: Promise<unknown> = Promise.resolve()

  constructor(folder: string, log: ErrorLog) {
    this.#folder = folder
    this.#log = log
  }

  fork(id: number, name: string, post: PostToConsole): void {
    if (this.#running.size >= AGENTS_MAX) {
      post({ kind: 'fork-failed', id, message: t`No more than ${AGENTS_MAX} node processes can run at the same time.` })
      return
    }
    const { port1, port2 } = new MessageChannelMain()
    const child = forkProgram(this.#folder, 'agent', `Quorate node ${name}`)
    this.#running.set(id, child)
    child.once('spawn', () => {
      const hello: HostToAgent = { kind: 'control-port' }
      child.postMessage(hello, [port1])
      post({ kind: 'forked', id, pid: child.pid ?? 0 }, port2)
    })
    // An unhandled error event would terminate the app. The exit event follows.
    child.on('error', (type, location) => this.#log.write(`node ${name} broke`, `${type} at ${location}`))
    child.once('exit', (exitCode) => {
      this.#running.delete(id)
      post({ kind: 'agent-exit', id, exitCode })
    })
  }

  /** Called when the console service exits, because it held the other ends of the agents' ports. */
  async killAll(): Promise<void> {
    this.#ended = Promise.all([this.#ended, ...[...this.#running.values()].map(endProgram)])
    this.#running.clear()
    await this.#ended
  }
}
