/**
 * The local machine as a host. Agents exit with the console: by themselves when their channel closes, or through the
 * reaper if they are paused.
 */
import { readdir } from 'node:fs/promises'
import path from 'node:path'
import type { FromAgent, ToAgent } from '#contract/agent'
import { fail, ok, t } from '#core/base'
import type { ForkAgent, ForkedProcess } from '../../fork'
import { portOwner } from '../../platform/system/port-owner'
import type { Agent, AgentExit, AgentSignal, Host } from '../host'
import { localFolder } from './folder'
import { freePort, LOOPBACK } from './ports'
import { holdPort, checkReachability } from './reachability'
import { createReaper } from './reaper'

export interface LocalHostOptions {
  /** Parent directory of all cluster folders. */
  readonly directory: string
  readonly fork: ForkAgent
  /** Parses an agent message. Returns null if it is invalid. */
  readonly parse: (message: unknown) => FromAgent | null
  readonly log: { warn(text: string): void }
}

export function localHost({ directory, fork, parse, log }: LocalHostOptions): Host {
  const reaper = createReaper(log)
  return {
    name: 'this machine',
    address: LOOPBACK,
    via: 'process',
    keepsAgents: false,
    folder: (name) => localFolder(path.join(directory, name)),
    folders: async () =>
      ok(
        (await readdir(directory, { withFileTypes: true }).catch(() => [])).flatMap((each) =>
          each.isDirectory() ? [each.name] : [],
        ),
      ),
    // No other console can open the data folder.
    setLock: () => Promise.resolve(true),
    freePort: (taken) => freePort(LOOPBACK, taken),
    portOwner,
    checkReachability,
    holdPort: (port, isHeld) => holdPort(LOOPBACK, port, isHeld),
    start: async (name, program) => {
      const forked = await fork(name, program)
      if (!forked.ok) return forked
      const { pid } = forked.value
      const agent = new LocalAgent(forked.value, (message) => {
        const parsed = parse(message)
        if (parsed === null) log.warn(`${name} sent an invalid message.`)
        return parsed
      })
      reaper.add(pid)
      agent.onExit(() => reaper.remove(pid))
      return ok(agent)
    },
    uninstall: () => Promise.resolve(),
    close: () => reaper.close(),
  }
}

class LocalAgent implements Agent {
  readonly pid: number
  readonly startedWith = null
  private readonly process: ForkedProcess
  private readonly listeners: ((message: FromAgent) => void)[] = []
  private readonly exitListeners: ((exit: AgentExit) => void)[] = []
  private exit: AgentExit | null = null

  constructor(process: ForkedProcess, parse: LocalHostOptions['parse']) {
    this.pid = process.pid
    this.process = process
    process.listen(
      (message) => {
        const parsed = parse(message)
        if (parsed !== null) for (const listener of this.listeners) listener(parsed)
      },
      (exit) => {
        this.exit = exit
        for (const listener of this.exitListeners) listener(exit)
      },
    )
  }

  post(message: ToAgent): void {
    if (this.exit === null) this.process.post(message)
  }

  onMessage(listener: (message: FromAgent) => void): void {
    this.listeners.push(listener)
  }

  onExit(listener: (exit: AgentExit) => void): void {
    if (this.exit === null) this.exitListeners.push(listener)
    else listener(this.exit)
  }

  async signal(signal: AgentSignal): ReturnType<Agent['signal']> {
    if (process.platform === 'win32' && signal !== 'SIGKILL')
      return fail('unsupported', t`Windows cannot pause a process.`, t`Cut the node’s network links instead.`)
    try {
      if (this.exit === null && this.process.kill(signal)) return ok(null)
    } catch {
      // The process has just exited; its exit event is still pending.
    }
    return fail('wrong-state', t`The process has just exited.`)
  }
}
