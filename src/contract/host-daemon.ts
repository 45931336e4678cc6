/**
 * The calls from a console to the host daemon: the process on a remote host that starts cluster members and keeps
 * running without a console. They are sent over SSH. Neither end trusts the other: the daemon validates each input, and
 * the console each result.
 */
import * as v from 'valibot'
import type { Localized } from '#core/base'
import type { NodeStart } from './agent'
import { call, stream } from './define'
import { SSH_REJECTED_CODES } from './ssh-connection'

const TEXT_CHARACTERS_MAX = 64 * 1024
/** `<cluster>` or `<cluster>/<member>`. It cannot escape the daemon's own folder. */
const folder = v.pipe(v.string(), v.regex(/^[a-z0-9][a-z0-9-]{0,63}(\/[a-z0-9][a-z0-9-]{0,63})?$/))
const file = v.pipe(v.string(), v.regex(/^[a-z0-9][a-z0-9.-]{0,63}$/))
/** A program folder, named by the hash of its content. */
const program = v.pipe(v.string(), v.regex(/^[0-9a-f]{16}$/))
const pid = v.pipe(v.number(), v.integer(), v.minValue(1))
const port = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535))
const agent = { name: folder, pid }

/** The errors of a call to a host. */
const HOST_ERRORS = ['port-in-use', 'no-space', 'start-failed', 'unreachable', ...SSH_REJECTED_CODES] as const

export interface StartedAgent {
  readonly pid: number
  /** The version of the running program. */
  readonly program: string
  /** The start message from an earlier console; null if the agent is still waiting for one. */
  readonly startedWith: NodeStart | null
  /** The agent's `ready` message, if it has sent one. */
  readonly ready: unknown
  /** A console of 0.7 starts no sharded member without it. */
  readonly knowsShards: true
}

export type HostDaemonEvent =
  /**
   * The first event: the running agents, and those that exited while no console was watching. `bootId` changes with
   * each boot of the host. A daemon that omits `checksPrograms` is refused.
   */
  | {
      readonly kind: 'here'
      readonly bootId: string
      readonly running: readonly { readonly name: string; readonly pid: number }[]
      readonly ended: readonly EndedAgent[]
      readonly checksPrograms?: true
    }
  | { readonly kind: 'said'; readonly name: string; readonly pid: number; readonly message: unknown }
  | ({ readonly kind: 'ended' } & EndedAgent)

export interface EndedAgent {
  readonly name: string
  readonly pid: number
  readonly code: number | null
  readonly signal: string | null
}

export interface BacklogPage {
  /** The daemon's monotonic clock, which also timestamps the observations. */
  readonly nowMs: number
  /** Observations, one per line, deflated, as base64; null if there are no newer ones. */
  readonly packed: string | null
}

export const hostDaemonContract = {
  /** Lists the clusters that have a folder on this host. */
  'folders.list': call<readonly string[]>('admin')(v.object({}), HOST_ERRORS),
  'folder.readPrivate': call<string | null>('admin')(v.object({ folder, file }), []),
  'folder.write': call<null>('admin')(
    v.object({ folder, file, text: v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX)) }),
    HOST_ERRORS,
  ),
  'folder.makeKey': call<string>('admin')(
    v.object({ folder, file, type: v.picklist(['ed25519', 'p256']) }),
    HOST_ERRORS,
  ),
  'folder.protect': call<'missing' | 'private' | 'open'>('admin')(v.object({ folder, file }), HOST_ERRORS),
  'folder.remove': call<null>('admin')(v.object({ folder, kept: v.pipe(v.array(file), v.maxLength(64)) }), HOST_ERRORS),
  /**
   * Locks a cluster, so that one console at a time changes it. Returns false if another console holds the lock. The
   * lock is released when the connection closes.
   */
  'folder.claim': call<boolean>('admin')(v.object({ folder, isHeld: v.boolean() }), []),
  'port.free': call<number>('admin')(
    v.object({ address: v.pipe(v.string(), v.maxLength(255)), taken: v.pipe(v.array(port), v.maxLength(4_096)) }),
    HOST_ERRORS,
  ),
  /** Tests a connection from this host to the address, and measures how long it takes. */
  'port.try': call<{ readonly why: string | null; readonly tookMs: number } & Localized<'why'>>('admin')(
    v.object({ address: v.pipe(v.string(), v.maxLength(255)), port }),
    [],
  ),
  'port.hold': call<null>('admin')(
    v.object({ address: v.pipe(v.string(), v.maxLength(255)), port, isHeld: v.boolean() }),
    HOST_ERRORS,
  ),
  'port.owner': call<string | null>('admin')(v.object({ port }), []),
  /**
   * Starts an agent, or adopts the one running under this name. `program` selects the version (default: the daemon's
   * own). `onlyLooks`: start and resume nothing.
   */
  'agent.start': call<StartedAgent>('admin')(
    v.object({ name: folder, program: v.exactOptional(program), onlyLooks: v.exactOptional(v.boolean()) }),
    HOST_ERRORS,
  ),
  /** Sends a message of contract/agent.ts. Returns the agent's reply, or immediately if the message has none. */
  'agent.tell': call<unknown>('admin')(v.object({ ...agent, message: v.unknown() }), ['wrong-state']),
  /** Reads a member's observations of the last hour: the oldest page with any newer than `afterMs`. */
  'agent.backlog': call<BacklogPage>('admin')(v.object({ name: folder, afterMs: v.number() }), []),
  'agent.signal': call<null>('admin')(v.object({ ...agent, signal: v.picklist(['SIGKILL', 'SIGSTOP', 'SIGCONT']) }), [
    'wrong-state',
    'unsupported',
  ]),
  /**
   * Uninstalls Quorate from a host that no cluster needs any longer, unless another console has a cluster there.
   * Returns whether it does so.
   */
  'keeper.leave': call<boolean>('admin')(v.object({}), []),
  'agents.watch': stream<HostDaemonEvent>('admin')(v.object({}), { policy: 'drop-oldest', itemsMax: 4_096 }),
} as const
export type HostDaemonContract = typeof hostDaemonContract
