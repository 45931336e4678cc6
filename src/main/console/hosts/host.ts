/**
 * A machine that members of clusters run on. Clusters and nodes know a machine only by this interface, so that it may
 * as well be far away: whatever is asked of it may take long, may fail with a code, and never throws.
 */
import type { Result } from '../../../core/base'
import type { FromAgent, NodeStart, ToAgent } from '../../../contract/agent'
import { REJECTED_CODES, type RejectedCode, type RouteBreak } from '../../../contract/reach'

/** It was not reached, or it let nobody in. */
export type OutOfReach = 'unreachable' | RejectedCode
export const isOutOfReach = (code: string): code is OutOfReach =>
  code === 'unreachable' || (REJECTED_CODES as readonly string[]).includes(code)

/** Why a host did not do what it was asked. */
export type HostCode = 'port-in-use' | 'no-space' | 'start-failed' | OutOfReach

/** Names are `<cluster>`, or `<cluster>/<member>`. */
export interface Host {
  /** What people call it. */
  readonly name: string
  /** Where its members listen, and where other members and clients find them. */
  readonly address: string
  /** How its members are asked, as observations tell it. */
  readonly via: 'process' | 'ssh'
  /**
   * Agents go on after the console has ended, and `start` takes them up again. Otherwise they are stopped with the
   * console.
   */
  readonly keepsAgents: boolean
  /** Left out by the console's own machine. */
  readonly route?: Route
  folder(name: string): Folder
  /** Returns the names of the clusters that have a folder here. */
  folders(): Promise<Result<readonly string[], HostCode>>
  /** One console at a time changes a cluster. Returns false if another one does. With `isHeld` false the claim ends. */
  claim(name: string, isHeld: boolean): Promise<boolean>
  /** Returns a port that nobody listens on and that is not in `taken`. */
  freePort(taken: ReadonlySet<number>): Promise<Result<number, HostCode>>
  /** Returns who listens on a port, as "process 12 (nginx)"; null if the host does not tell. */
  portOwner(port: number): Promise<string | null>
  tryReach(address: string, port: number): Promise<Tried>
  /** Listens on a port, for other hosts to try, until it is called with false. */
  holdPort(port: number, isHeld: boolean): Promise<Result<null, HostCode>>
  /**
   * Starts an agent. People see `name` in a list of processes. `program`: the version to start, where a host has
   * several; left out: its own.
   */
  start(name: string, program?: string): Promise<Result<Agent, 'start-failed' | OutOfReach>>
  /**
   * Returns the agent that runs, and leaves it as it is; fails with the reason if none runs. Only hosts that keep
   * agents have this.
   */
  find?(name: string): ReturnType<Host['start']>
  /** Stops every agent of a cluster or member, whichever console started it. Only hosts that keep agents have this. */
  stopAgents?(name: string): Promise<Result<null, HostCode>>
  /** No cluster of this console has anything on the host any longer: what was put there for them goes. */
  leave(): Promise<void>
  /** Ends what the host itself needed. Called once no agent is wanted any longer. */
  close(): void
}

/** The way from the console to another host. */
export interface Route {
  /**
   * When the present connection was made, by `performance.now()`; -Infinity before the first. What was asked before is
   * never answered.
   */
  readonly connectedAtMs: number
  /** Returns null if the host answers within `ms`. */
  findBreak(ms: number): Promise<RouteBreak | null>
}

/** How a connection to an address went. */
export interface Tried {
  /** Why it failed; null if it stood. */
  readonly why: string | null
  /** The shortest time that a connection took: about one round trip. */
  readonly tookMs: number
}

/** A folder on a host that only its owner may enter. The first file written makes it. */
export interface Folder {
  /** Returns the path of the folder, or of a file in it, in the notation of its host. */
  path(file?: string): string
  /**
   * Returns the text of a file; null if the file is missing, cannot be read, or could be read by others than its owner.
   */
  readPrivate(file: string): Promise<string | null>
  /**
   * Replaces a file, for its owner alone to read. The text is durable when this returns; a crash leaves the old file or
   * the new one.
   */
  write(file: string, text: string): Promise<Result<null, HostCode>>
  /**
   * Returns the public half of the key pair in `file` (SPKI, base64). The pair is made if there is none that only its
   * owner can read; the private half never leaves the host.
   */
  makeKey(file: string, type: KeyType): Promise<Result<string, HostCode>>
  /** Closes a file to everybody but its owner, if possible, and returns how it was before. */
  protect(file: string): Promise<Result<'missing' | 'private' | 'open', HostCode>>
  /** Removes the folder with everything in it, but for the files in `kept`. */
  remove(kept?: readonly string[]): Promise<Result<null, HostCode>>
}

/** Ed25519 signs what members of PBFT say; P-256 is for certificates, because every TLS library takes it. */
export type KeyType = 'ed25519' | 'p256'

/** A running process of a node or of a load generator. */
export interface Agent {
  /** Process id on its own host: for people to read, never for signals. */
  readonly pid: number
  /** An earlier console started it, with another version of the program than this one would. */
  readonly isOutdated?: boolean
  /** The build of its program, if that is newer than this console's. */
  readonly newerBuild?: string | null
  /** Why the process before this one ended, unless it was told to. */
  readonly whyDown?: string | null
  /** An earlier console started it, with this. Null: it waits for its first message. */
  readonly startedWith: NodeStart | null
  /** Sends a message; does nothing once the process has ended. */
  post(message: ToAgent): void
  /** Messages have been parsed. */
  onMessage(listener: (message: FromAgent) => void): void
  /** Called if another console has started it again after its end: `start` takes it up. */
  onReturn?(listener: () => void): void
  /** Called once, also if the process has ended already. */
  onExit(listener: (exit: AgentExit) => void): void
  /** Fails with `wrong-state` if the process has ended already. */
  signal(signal: AgentSignal): Promise<Result<null, 'wrong-state' | 'unsupported'>>
}

export interface AgentExit {
  readonly code: number | null
  /** The signal that ended the process, if the host can tell. */
  readonly signal: string | null
  /** Set if the process ended because its whole host did: it is to be started again. */
  readonly why?: string
}

export type AgentSignal = 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'
