/** What an engine gives to `start` and `rejoin`. It builds its steps from the other files of this folder. */
import type { Translations } from '#core/base'
import type { FoundWrites, LostCommit } from '#contract/lost-writes'
import type { ControlledService } from '#contract/operation-settings'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import type { NodeObservation } from '#core/observation'
import type { ClusterSnapshot, Condition, Context, Procedure, Step, VerbRequest } from '../verb'

export interface Named {
  readonly id: string
  readonly name: string
}

/** One member's repair. The member may be running or down. */
export interface Repair {
  readonly cluster: ClusterSnapshot
  readonly member: Named
  readonly service: ControlledService
  /** The one other member that leads its group; null if none or several do. */
  readonly leader: Named | null
  readonly request: VerbRequest
  /** Names this repair's folder on the host. */
  readonly stamp: string
}
export type Rejoin = Repair & { readonly leader: Named }

/** A repair that uses the member's files. */
export interface Target extends Repair {
  /** The data directory. */
  readonly directory: string
  /** The one that its unit or configuration names. No script runs unless all sources agree. */
  readonly configured?: string | undefined
  /**
   * Shell lines that call `fail REASON` unless "$dir" on this host is this member's. They only read, and run before
   * every script that changes anything. Once a repair has begun to replace the data, its mark stands in for them.
   */
  readonly proof: string
  /** Shell lines before every script, such as a PATH. */
  readonly prelude?: string
  /** Its scripts need no more of GNU than `busybox.ts` provides, and its prelude defines `users`. */
  readonly suitsBusyBox?: true
}

/** Reads where a rejoin would work; null for a member without data. An OperationError says why it would be refused. */
export type Locator<Control> = (context: Context<Control>, repair: Rejoin) => Promise<Target | null>

/** A step that brings its own conditions to a rejoin. */
export type RepairStep<Control> = Step<Control> & { readonly conditions?: readonly Condition<Control>[] }

export interface RepairPart<Control> extends Pick<Procedure<Control>, 'warnings' | 'guard'> {
  readonly conditions?: readonly Condition<Control>[]
  /** Resolves to why the member will never catch up, or null. */
  whyStuck?(this: void, context: Context<Control>): Promise<Explanation | null>
}

export interface StartPart<Control> extends RepairPart<Control> {
  /** A step saves the writes that only the member has, or a condition has the user do so. */
  readonly savesWrites?: boolean
  readonly beforeStart?: readonly Step<Control>[]
  readonly afterStart?: readonly Step<Control>[]
}

export interface RejoinPart<Control> extends RepairPart<Control> {
  /** Which way it rejoins and why, with size and free space. */
  readonly summary: Translations
  /** Set if data is deleted without a copy. The plan then needs `acceptLoss`. */
  readonly loss?: Translations
  /** The setting that keeps the member's data behind on purpose. The gate then guards the steps that replace it. */
  readonly delayedBy?: string | undefined
  /** All steps, also any stop and start. The wait until it has caught up is added. */
  readonly steps: readonly RepairStep<Control>[]
  /**
   * True once it has applied a position read from the leader during this call. Default: by observations. It must throw
   * while the member makes no progress; two minutes of that fail the run.
   */
  hasCaughtUp?(this: void, context: Context<Control>): Promise<boolean>
}

/** Facts are stored with the plan, and `plan` is pure, as for a verb. An OperationError of `inspect` refuses. */
export interface RepairHook<Control, RejoinFacts = unknown, StartFacts = unknown> {
  /**
   * Only reads. Asked after a failover until it resolves; if it throws, the count is unknown. `forkedAt` is the label
   * of that failover's fork point.
   */
  findLostWrites?(context: Context<Control>, repair: Rejoin, forkedAt?: string): Promise<FoundWrites>
  /** Only reads: the member's files, or the saved copy. The member may lead again by now. */
  listLostCommits?(context: Context<Control>, repair: Rejoin, writes: FoundWrites): Promise<LostCommit[]>
  /** Asked for a member that is down. It adds to the conditions and `afterStart` of the engine's restart hook. */
  readonly start?: {
    /** True if the member responds, but not the process that its start command runs. */
    isPartlyDown?(observation: NodeObservation): boolean
    inspect(context: Context<Control>, repair: Repair): Promise<StartFacts>
    plan(repair: Repair, facts: StartFacts): StartPart<Control> | Refusal
  }
  readonly rejoin?: {
    whyNot?(cluster: ClusterSnapshot): Explanation | null
    inspect(context: Context<Control>, repair: Rejoin): Promise<RejoinFacts>
    plan(repair: Rejoin, facts: RejoinFacts): RejoinPart<Control> | Refusal
  }
}
