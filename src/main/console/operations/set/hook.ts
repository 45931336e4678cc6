/**
 * What an engine gives to `set`. The verb checks the catalogue, calls `read` for every member, and plans a turn for
 * each one that differs: the steps of `write`, a restart if one is needed, and `read` again on a new connection. It
 * asks `read` and `review` again at apply and before each turn. It supplies the plan's table, its reversal, and the
 * judgement of the cluster afterwards, so a hook repeats nothing that the summary or a readiness check would find.
 */
import type { Assignment, Explanation } from '#contract/plans'
import type { Translations } from '#core/base'
import type { ClusterSnapshot, Condition, Context, Step, Verb } from '../verb'
import type { Catalogue, Refused } from './catalogue'

/** One setting on one member. Plans store and show it. */
export interface SettingState {
  readonly name: string
  /** What a new connection gets, spelled so that `set` accepts it. */
  readonly running: string
  /** The requested value, spelled as `running` will be once it applies: `1GB` for `1024MB`. */
  readonly wanted: string
  /** The saved entry that `write` replaces, and that its undo restores. Null if there is none. */
  readonly entry: string | null
  /** The member's next start would give it `wanted`. */
  readonly isSaved: boolean
  /** Only for an engine whose hook has `restart`. Others refuse it, with the kind `restart`. */
  readonly needsRestart?: boolean
}

export type Move = Pick<SettingState, 'name' | 'running' | 'wanted'>

/** Why a member cannot take a value. */
export type Objection =
  /** The user may still do it by hand, and gets the commands. `advice` replaces them where they would not help. */
  | ({ readonly name: string; readonly advice?: Translations } & Refused)
  /** The member has no such setting, or would reject, round or clamp the value. */
  | ({ readonly name: string; readonly kind: 'invalid' } & Explanation)

export interface Reading<Facts> {
  /** One for each assignment that the member has. */
  readonly settings: readonly SettingState[]
  /** What else the hook needs, such as the file to edit. It is stored with the plan, so it holds no secret. */
  readonly facts: Facts
}

/** One member's part of a plan. Its `settings` are only those that are not yet both running and saved. */
export interface MemberChange<Facts> extends Reading<Facts> {
  readonly memberId: string
  readonly name: string
}

/** What the hook finds when it sees the changes of all members. */
export interface Review<Control> {
  /** Any of these refuses the plan, or the next turn. */
  readonly objections?: readonly Objection[]
  /** Such as a grant, free memory, or a dry run of the server. A member’s own are asked again at its turn. */
  readonly conditions?: readonly Condition<Control>[]
  readonly warnings?: readonly Translations[]
  /** A value as a number in one unit; NaN if it is no amount. Default: `Number`. */
  amountOf?(this: void, name: string, value: string): number
  /** The leaders take their turn first. Default: last. */
  readonly isLeaderFirst?: boolean
}

export interface Restarts<Control, Facts> {
  /** Is asked with `all`. It restarts the members of these changes, in the order that their wanted values need. */
  verbFor(cluster: ClusterSnapshot, changes: readonly MemberChange<Facts>[]): Pick<Verb<Control>, 'inspect' | 'plan'>
  /** Restores the previous entries of a member that is down. It may be repeated. */
  restore(context: Context<Control>, cluster: ClusterSnapshot, change: MemberChange<Facts>): Promise<void>
}

export interface SetHook<Control, Facts = unknown> {
  readonly catalogue: Catalogue
  /** Returns why the cluster does not offer the verb, or null. Pure. */
  whyNot?(cluster: ClusterSnapshot): Explanation | null
  /** The members that have these settings. Default: all but watchers and witnesses, such as sentinels. Pure. */
  membersOf?(cluster: ClusterSnapshot, assignments: readonly Assignment[]): readonly string[]
  /** The engine's spelling of a name, which is given in lower case: `max_connections` for `max-connections`. Pure. */
  spell?(name: string): string
  /** The name under which readiness reads a setting, if that is another. Pure. */
  readinessName?(name: string): string
  /**
   * The commands and notes that make a refused change by hand. Where the value may be a secret, it is the placeholder
   * `VALUE`. Pure.
   */
  byHand(assignment: Assignment, cluster: ClusterSnapshot): readonly (string | Translations)[]
  /**
   * Validates the values, and reads the running and saved ones. It only reads, and gets only what the catalogue has
   * accepted. It is called when planning, before applying, and to verify each member. If it throws, there is no plan:
   * an OperationError gives the reason, such as the lack of host access.
   */
  read(
    context: Context<Control>,
    cluster: ClusterSnapshot,
    memberId: string,
    assignments: readonly Assignment[],
  ): Promise<Reading<Facts> | Objection>
  /** What is refused for the direction of a change alone. A value that a run replaced may be less durable. Pure. */
  whyNotDirection?(move: Move): Objection | null
  /** `changes` is never empty. Pure. */
  review?(cluster: ClusterSnapshot, changes: readonly MemberChange<Facts>[]): Review<Control>
  /**
   * The steps that apply and save one member's values, and nothing else. Each has an `undo` that restores `running`, or
   * `entry` or its absence. The verb makes their ids unique, and sets `changesSettings`. Pure.
   */
  write(cluster: ClusterSnapshot, change: MemberChange<Facts>): readonly Step<Control>[]
  /**
   * One write reaches all members. `write` is called once, with the settings of all changes, and waits for them all.
   */
  readonly writesOnce?: true
  readonly restart?: Restarts<Control, Facts>
}
