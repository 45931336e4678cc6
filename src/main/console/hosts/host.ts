/**
 * A machine that runs cluster members. Clusters and nodes use a machine only through this interface, so it can be
 * remote: any call may be slow or fail with an error code, and none throws.
 */
import type { FromAgent, NodeStart, ToAgent } from '#contract/agent'
import { SSH_REJECTED_CODES, type SshRejectedCode, type SshRouteFailure } from '#contract/ssh-connection'
import type { Localized, Result } from '#core/base'
import type { AgentExit, AgentSignal } from '../fork'

export type { AgentExit, AgentSignal }

/** The host was unreachable or rejected the login. */
export type HostAccessCode = 'unreachable' | SshRejectedCode
export const isHostAccessError = (code: string): code is HostAccessCode =>
  code === 'unreachable' || (SSH_REJECTED_CODES as readonly string[]).includes(code)

/** Error codes of host calls. */
export type HostCode = 'port-in-use' | 'no-space' | 'start-failed' | HostAccessCode

/** Folder and agent names have the form `<cluster>` or `<cluster>/<member>`. */
export interface Host {
  /** Display name. */
  readonly name: string
  /** Address that its members listen on and advertise to peers and clients. */
  readonly address: string
  /** Transport used to poll its members, as recorded in observations. */
  readonly via: 'process' | 'ssh'
  /** True if agents outlive the console, in which case `start` adopts them. Otherwise they stop with the console. */
  readonly keepsAgents: boolean
  /** Absent for the local host. */
  readonly route?: Route
  folder(name: string): Folder
  /** Lists the clusters that have a folder on this host. */
  folders(): Promise<Result<readonly string[], HostCode>>
  /**
   * Acquires the lock that lets one console at a time change a cluster, or releases it if `isHeld` is false. Returns
   * false if another console holds it.
   */
  setLock(name: string, isHeld: boolean): Promise<boolean>
  /** Returns an unused port that is not in `taken`. */
  freePort(taken: ReadonlySet<number>): Promise<Result<number, HostCode>>
  /** Returns the process listening on a port, as "process 12 (nginx)", or null if unknown. */
  portOwner(port: number): Promise<string | null>
  checkReachability(address: string, port: number): Promise<ReachabilityResult>
  /** Listens on a port so that other hosts can test connectivity, until called with `isHeld` false. */
  holdPort(port: number, isHeld: boolean): Promise<Result<null, HostCode>>
  /**
   * Starts an agent. `name` appears in the process list. `program` selects the version if the host has several; it
   * defaults to the host's own.
   */
  start(name: string, program?: string): Promise<Result<Agent, 'start-failed' | HostAccessCode>>
  /**
   * Returns the running agent without changing it, or fails with the reason it is down. Only on hosts with
   * `keepsAgents`.
   */
  find?(name: string): ReturnType<Host['start']>
  /** Stops all agents of a cluster or member, whichever console started them. Only on hosts with `keepsAgents`. */
  stopAgents?(name: string): Promise<Result<null, HostCode>>
  /** Removes what was installed on the host. Called when no cluster of this console uses it any more. */
  uninstall(): Promise<void>
  /** Releases the host's own resources. Called when no more agents are needed. */
  close(): void
}

/** The network route from the console to a remote host. */
export interface Route {
  /**
   * When the current connection was established (`performance.now()`), or -Infinity before the first. Requests sent
   * earlier never get a response.
   */
  readonly connectedAtMs: number
  /** Returns where the route is broken, or null if the host responds within `ms`. */
  findBreak(ms: number): Promise<SshRouteFailure | null>
}

/** Result of a TCP connection check. */
export interface ReachabilityResult extends Localized<'why'> {
  /** Failure reason, or null on success. */
  readonly why: string | null
  /** Shortest connect time, roughly one RTT. */
  readonly tookMs: number
}

/** An owner-only folder on a host, created by the first write. */
export interface Folder {
  /** Returns the path of the folder, or of a file in it, in the host's path syntax. */
  path(file?: string): string
  /** Returns the file's content, or null if it is missing, unreadable, or readable by other users. */
  readPrivate(file: string): Promise<string | null>
  /**
   * Atomically replaces a file, with owner-only permissions. The content is durable on return; a crash leaves either
   * the old or the new file.
   */
  write(file: string, text: string): Promise<Result<null, HostCode>>
  /**
   * Returns the public key of the key pair in `file` (SPKI, base64). Generates the pair if there is no owner-only one.
   * The private key never leaves the host.
   */
  makeKey(file: string, type: KeyType): Promise<Result<string, HostCode>>
  /** Restricts a file to its owner, if possible, and returns its previous state. */
  protect(file: string): Promise<Result<'missing' | 'private' | 'open', HostCode>>
  /** Removes the folder recursively, apart from the files in `except`. */
  remove(except?: readonly string[]): Promise<Result<null, HostCode>>
}

/** Ed25519 signs PBFT messages. P-256 is used for certificates because every TLS library supports it. */
export type KeyType = 'ed25519' | 'p256'

/** A running node or load generator process. */
export interface Agent {
  /** Process id on its host. For display only, never for sending signals. */
  readonly pid: number
  /** True if an earlier console started it with a different program version than this console's. */
  readonly isOutdated?: boolean
  /** The build it runs, if newer than this console's. */
  readonly newerBuild?: string | null
  /** Why the previous process exited, unless it was stopped on request. */
  readonly whyDown?: string | null
  /** The start message sent by an earlier console, or null if it is still waiting for one. */
  readonly startedWith: NodeStart | null
  /** Sends a message. Does nothing after the process has exited. */
  post(message: ToAgent): void
  /** Subscribes to its messages, which are already parsed. */
  onMessage(listener: (message: FromAgent) => void): void
  /** Fires if another console restarts the agent after it exited. `start` then adopts it. */
  onExternalRestart?(listener: () => void): void
  /** Fires once, even if the process has already exited. */
  onExit(listener: (exit: AgentExit) => void): void
  /** Fails with `wrong-state` if the process has already exited. */
  signal(signal: AgentSignal): Promise<Result<null, 'wrong-state' | 'unsupported'>>
}
