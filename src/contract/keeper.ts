/**
 * What a console asks of the keeper on another host: the process that starts the members of clusters there and goes on
 * without a console. It travels through SSH. Neither end trusts the other: the keeper parses each input, the console
 * what comes back.
 */
import * as v from 'valibot'
import type { NodeStart } from './agent'
import { call, stream } from './define'
import { REJECTED_CODES } from './reach'

const TEXT_CHARACTERS_MAX = 64 * 1024
/** `<cluster>`, or `<cluster>/<member>`: never a way out of the keeper's own folder. */
const folder = v.pipe(v.string(), v.regex(/^[a-z0-9][a-z0-9-]{0,63}(\/[a-z0-9][a-z0-9-]{0,63})?$/))
const file = v.pipe(v.string(), v.regex(/^[a-z0-9][a-z0-9.-]{0,63}$/))
/** A folder of programs, named by what it holds. */
const program = v.pipe(v.string(), v.regex(/^[0-9a-f]{16}$/))
const pid = v.pipe(v.number(), v.integer(), v.minValue(1))
const port = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535))
const agent = { name: folder, pid }

/** Why a host did not do what it was asked. */
const HOST_ERRORS = ['port-in-use', 'no-space', 'start-failed', 'unreachable', ...REJECTED_CODES] as const

export interface StartedAgent {
  readonly pid: number
  /** The version of the program that runs. */
  readonly program: string
  /** What an earlier console started it with; null if it waits for its first message. */
  readonly startedWith: NodeStart | null
  /** Its word that it is ready, if it has said that already. */
  readonly ready: unknown
  /** An older keeper leaves this out. It would drop the shards from a start without a word. */
  readonly knowsShards?: true
}

export type KeeperNews =
  /**
   * Comes first: who runs here, and who ended while nobody watched. `bootId` changes with each start of the host. An
   * older keeper leaves out `checksPrograms`.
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
  /** The keeper's monotonic clock, which also dates the observations. */
  readonly nowMs: number
  /** Observations, one a line, deflated, as base64; null if there are no newer ones. */
  readonly packed: string | null
}

export const keeperContract = {
  /** The names of the clusters that have a folder here. */
  'folders.list': call<readonly string[]>()(v.object({}), HOST_ERRORS),
  'folder.readPrivate': call<string | null>()(v.object({ folder, file }), []),
  'folder.write': call<null>()(
    v.object({ folder, file, text: v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX)) }),
    HOST_ERRORS,
  ),
  'folder.makeKey': call<string>()(v.object({ folder, file, type: v.picklist(['ed25519', 'p256']) }), HOST_ERRORS),
  'folder.protect': call<'missing' | 'private' | 'open'>()(v.object({ folder, file }), HOST_ERRORS),
  'folder.remove': call<null>()(v.object({ folder, kept: v.pipe(v.array(file), v.maxLength(64)) }), HOST_ERRORS),
  /** One console at a time changes a cluster. Answers false if another one does. The claim ends with the connection. */
  'folder.claim': call<boolean>()(v.object({ folder, isHeld: v.boolean() }), []),
  'port.free': call<number>()(
    v.object({ address: v.pipe(v.string(), v.maxLength(255)), taken: v.pipe(v.array(port), v.maxLength(4_096)) }),
    HOST_ERRORS,
  ),
  /** Whether connections get to that address from here, and how long one takes. */
  'port.try': call<{ readonly why: string | null; readonly tookMs: number }>()(
    v.object({ address: v.pipe(v.string(), v.maxLength(255)), port }),
    [],
  ),
  'port.hold': call<null>()(
    v.object({ address: v.pipe(v.string(), v.maxLength(255)), port, isHeld: v.boolean() }),
    HOST_ERRORS,
  ),
  'port.owner': call<string | null>()(v.object({ port }), []),
  /**
   * Starts an agent, or takes up the one that runs under this name. `program` names the version to start; left out: the
   * keeper's own. `onlyLooks`: starts and resumes nothing.
   */
  'agent.start': call<StartedAgent>()(
    v.object({ name: folder, program: v.exactOptional(program), onlyLooks: v.exactOptional(v.boolean()) }),
    HOST_ERRORS,
  ),
  /**
   * `message` is one of contract/agent.ts. Answers with what the agent replies, or at once where no reply belongs to
   * it.
   */
  'agent.tell': call<unknown>()(v.object({ ...agent, message: v.unknown() }), ['wrong-state']),
  /** What a member said in the last hour: the oldest page with something newer than `afterMs`. */
  'agent.backlog': call<BacklogPage>()(v.object({ name: folder, afterMs: v.number() }), []),
  'agent.signal': call<null>()(v.object({ ...agent, signal: v.picklist(['SIGKILL', 'SIGSTOP', 'SIGCONT']) }), [
    'wrong-state',
    'unsupported',
  ]),
  /**
   * No cluster needs this host any longer: everything of Quorate goes, unless another console has a cluster here.
   * Answers whether it goes.
   */
  'keeper.leave': call<boolean>()(v.object({}), []),
  'agents.watch': stream<KeeperNews>()(v.object({}), { policy: 'drop-oldest', itemsMax: 4_096 }),
} as const
export type KeeperContract = typeof keeperContract
