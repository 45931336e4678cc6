/** A connection to a host, whatever program or package makes it. Everything that Quorate does on the host shares it. */
import type { Duplex } from 'node:stream'
import type { Failure, Result } from '../../core/base'
import type { HostCommand } from '../../contract/hosts'
import type { ReachCode, ReachStep } from '../../contract/reach'
import type { HostSettings } from './settings'

/** Who makes a connection: the package ssh2, or the system's own program. */
export type Transport = 'ssh2' | 'ssh'

export interface Connection {
  readonly transport: Transport
  /** Runs a script of the POSIX shell. The script's input and output are a stream. */
  run(script: string): Promise<Result<RemoteProcess, ReachCode>>
  /** Connects to an address as the host sees it, or to a socket file on the host. */
  dial(to: Destination): Promise<Result<Duplex, ReachCode>>
  /** Resolves with true once the host replies, and with false if it no longer can. */
  ping(): Promise<boolean>
  /** Ends the connection if the host does not answer within a few seconds. */
  check(): Promise<void>
  /** Called once, also if the connection has ended already. */
  onClose(listener: (why: Failure<ReachCode>) => void): void
  close(): void
}

export type Destination = { readonly host: string; readonly port: number } | { readonly path: string }

export interface RemoteProcess {
  /** Its standard input and output. Closing it ends a process that reads its input. */
  readonly stream: Duplex
  /** The end of what it wrote to standard error. */
  readonly complaints: () => string
}

export type Step = ReachStep

/** How a step ended. `text` tells a good end; a failure has its own words. */
export const stepOf = <Code extends string>(
  step: Step['step'],
  outcome: Result<unknown, Code>,
  text: string,
): ReachStep<Code> =>
  outcome.ok
    ? { step, ok: true, code: null, text, hint: null }
    : { step, ok: false, code: outcome.error.code, text: outcome.error.message, hint: outcome.error.hint ?? null }

/** Questions for the person at the console. The answer is null if nobody gives one. */
export interface Questions {
  secret(question: SecretQuestion): Promise<string | null>
  /** May the key of a host that was never seen be trusted from now on? */
  newKey(question: NewKeyQuestion): Promise<boolean>
  /** May commands of the SSH configuration run on this machine from now on? */
  mayRun(question: CommandsQuestion): Promise<boolean>
  /** Shows that a security key waits to be touched, until it was. */
  touch(question: TouchQuestion, done: AbortSignal): void
}

export interface CommandsQuestion {
  readonly host: string
  readonly commands: readonly HostCommand[]
}

export interface TouchQuestion {
  readonly host: string
  /** Which key, in the words of `ssh`. */
  readonly text: string
}

export interface NewKeyQuestion extends Pick<HostSettings, 'user' | 'address' | 'port' | 'via'> {
  /** The host as its user calls it. */
  readonly host: string
  readonly type: string
  readonly fingerprint: string
  /** Where the key will be written down. */
  readonly file: string
}

export interface SecretQuestion {
  readonly kind: 'password' | 'passphrase' | 'answer'
  /** The host as its user calls it. */
  readonly host: string
  /** The server's own words, or the name of the key. It comes from outside: it is text, never markup. */
  readonly text: string
  /** The answer may be seen while it is typed. */
  readonly isVisible: boolean
  /** The answer before this one was not accepted. */
  readonly isRepeated: boolean
}
