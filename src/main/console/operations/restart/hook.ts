/** What an engine gives to the verbs that stop a member, and to a reboot of its host. */
import type { Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import type { Files } from '#core/leadership'
import type { EffectOf } from '../effects'
import type { ClusterSnapshot, Condition, Context, Step } from '../verb'

/** What an engine adds to the restart of one member, for state that does not survive it. */
export interface RestartHook<Control> {
  (
    cluster: ClusterSnapshot,
    memberId: string,
    /** True if it leads nothing when it is stopped, also because it has just handed over. */
    isFollower: boolean,
    /** The result of `inspect`. */
    facts?: unknown,
    /** True if the plan restarts the leader first, in place. */
    isLeaderFirst?: boolean,
    /** True if it led when its maintenance was planned. */
    hasLed?: boolean,
  ): {
    readonly warnings?: readonly Translations[]
    readonly conditions?: readonly Condition<Control>[]
    /** Sent after any hand-over. */
    readonly beforeStop?: readonly Step<Control>[]
    /** Sent as soon as the member responds again, also when a rollback starts it. */
    readonly afterStart?: readonly Step<Control>[]
    /** Resolves to why the member will never catch up, or null. */
    whyStuck?(this: void, context: Context<Control>): Promise<Explanation | null>
  }
  inspect?(context: Context<Control>, cluster: ClusterSnapshot, memberId: string): Promise<unknown>
  /** Resolves to the pending settings for which the leader must restart first, and in place. */
  inPlace?(context: Context<Control>, cluster: ClusterSnapshot): Promise<readonly string[]>
  /** Members restart in ascending order of it. Default: by what they lead. */
  rank?(this: void, cluster: ClusterSnapshot, memberId: string): number
}

/** How a member would start, beyond what polls show. */
export interface StartReading {
  /** What a server that reports `Persistence` would load after its stop command, and why that is not all. */
  readonly data?: Files['data']
  readonly why?: Translations
  /** The start option with which the member would form a new cluster, instead of joining its own. */
  readonly bootstrapsBy?: string
  /** The safeguards and locks that were set at run time, and that a start undoes. In the engine's spelling. */
  readonly resets?: readonly string[]
  /** Why nothing could be read. */
  readonly failure?: Translations
}

/** Only reads. The member may be running or down. If it throws, the start is unknown. */
export type StartReader<Control> = (
  context: Context<Control>,
  cluster: ClusterSnapshot,
  start: EffectOf<'starts'>,
) => Promise<StartReading>

/**
 * Reads the files of members that report no position, and compares them with what the other members hold. It only
 * reads, and needs no member to respond. The result is by member id. One that cannot be read has a `failure`, and one
 * that holds no data of a group with a promoted primary is left out.
 */
export type FilesReader<Control> = (
  context: Context<Control>,
  cluster: ClusterSnapshot,
  memberIds: readonly string[],
) => Promise<Readonly<Record<string, Files>>>
