/** An SSH connection to a host, independent of its transport. Everything that Quorate does on the host shares it. */
import type { Duplex } from 'node:stream'
import { localize, textOf, type Failure, type Result, type Text } from '#core/base'
import type { HostCommand } from '#contract/hosts'
import type { SshErrorCode, SshConnectionStep } from '#contract/ssh-connection'
import type { HostSettings } from './settings'

/** The implementation of a connection: the ssh2 package, or the system's `ssh`. */
export type Transport = 'ssh2' | 'ssh'

export interface Connection {
  readonly transport: Transport
  /** Runs a POSIX shell script. Its standard input and output form one stream. */
  run(script: string): Promise<Result<RemoteProcess, SshErrorCode>>
  /** Connects to an address as seen from the host, or to a UNIX socket on the host. */
  dial(to: Destination): Promise<Result<Duplex, SshErrorCode>>
  /** Resolves to true when the host replies, or to false if it no longer can. */
  ping(): Promise<boolean>
  /** Closes the connection if the host does not respond within a few seconds. */
  check(): Promise<void>
  /** Calls the listener once, even if the connection is already closed. */
  onClose(listener: (reason: Failure<SshErrorCode>) => void): void
  close(): void
}

export type Destination = { readonly host: string; readonly port: number } | { readonly path: string }

export interface RemoteProcess {
  /** Standard input and output. Closing the stream stops a process that reads its input. */
  readonly stream: Duplex
  /** Returns the tail of its standard error. */
  readonly stderrTail: () => string
}

export type Step = SshConnectionStep

/** A failure with the details that its step in the connection trace shows. */
export type TracedFailure<Code extends string> = Failure<Code> & Pick<Step, 'keyChange'>

/**
 * Converts an outcome into a step of the connection trace. `text` describes a success; a failure has its own message.
 */
export function traceStep<Code extends string>(
  step: Step['step'],
  outcome: Result<unknown, Code>,
  text: Text,
): SshConnectionStep<Code> {
  if (outcome.ok) return { step, ok: true, code: null, ...localize({ text, hint: null }) }
  const { code, keyChange }: TracedFailure<Code> = outcome.error
  const texts = localize({ text: textOf(outcome.error, 'message'), hint: textOf(outcome.error, 'hint') ?? null })
  return { step, ok: false, code, ...texts, ...(keyChange && { keyChange }) }
}

/** Prompts the user at the console. A secret is null if there is no response. */
export interface Prompter {
  secret(prompt: SecretPrompt): Promise<string | null>
  /** Prompts whether to trust the key of an unknown host from now on. */
  newKey(prompt: NewKeyPrompt): Promise<boolean>
  /** Prompts whether commands of the SSH configuration may run on this machine from now on. */
  mayRun(prompt: CommandsPrompt): Promise<boolean>
  /** Shows that a security key is waiting for a touch, until `done` is aborted. */
  touch(prompt: TouchPrompt, done: AbortSignal): void
}

export interface CommandsPrompt {
  readonly host: string
  readonly commands: readonly HostCommand[]
}

export interface TouchPrompt {
  readonly host: string
  /** The prompt text from `ssh`, which names the key. */
  readonly text: string
}

export interface NewKeyPrompt extends Pick<HostSettings, 'user' | 'address' | 'port' | 'via'> {
  /** The host name as the user entered it. */
  readonly host: string
  readonly type: string
  readonly fingerprint: string
  /** The known_hosts file that the key will be written to. */
  readonly file: string
}

export interface SecretPrompt {
  readonly kind: 'password' | 'passphrase' | 'answer'
  /** The host name as the user entered it. */
  readonly host: string
  /** The server's prompt, or the name of the key. Untrusted: render it as text, never as markup. */
  readonly text: string
  /** Whether the input may be echoed. */
  readonly isVisible: boolean
  /** Whether the previous response was rejected. */
  readonly isRepeated: boolean
}
