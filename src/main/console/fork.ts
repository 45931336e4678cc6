/** How the embedding process starts agents for the console. */
import type { ToAgent } from '#contract/agent'
import type { Result } from '#core/base'

export interface AgentExit {
  readonly code: number | null
  /** The signal that terminated the process, if known. */
  readonly signal: string | null
  /** Set if the process died with its whole host, in which case it should be restarted. */
  readonly why?: string
}

export type AgentSignal = 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'

/** An agent process as provided by Node or Electron. */
export interface ForkedProcess {
  readonly pid: number
  /** Registers the listeners. Called once, right after the fork. `message` is not parsed yet. */
  listen(onMessage: (message: unknown) => void, onExit: (exit: AgentExit) => void): void
  post(message: ToAgent): void
  /** Returns false if the process has exited. May throw. */
  kill(signal: AgentSignal): boolean
}

/** Forks an agent: a child process of plain Node, or a utility process of Electron. */
export type ForkAgent = (name: string, program?: string) => Promise<Result<ForkedProcess, 'start-failed'>>
