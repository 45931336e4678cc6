/** What a step does to a member or a volume. A step declares it, and the gate judges it. Pure. */
import type { Translations } from '#core/base'

/** By leader: the member that takes its role first, and whose place it then has. Null where the engine chooses. */
export type Successors = Readonly<Record<string, string | null>>

export type Effect =
  /** It runs the member's stop or start command. */
  | { readonly kind: 'runs-commands'; readonly memberId: string }
  | {
      readonly kind: 'stops'
      readonly memberId: string
      readonly successors?: Successors
      /** The same run starts it again. `pausing`: the plan says that writes wait for that. */
      readonly restart?: 'unnoticed' | 'pausing'
    }
  /**
   * The member starts from its files. For one that runs, the stop or reboot has this effect: that is the last step at
   * which the start can be refused, whether a later step, a rollback or the host performs it.
   */
  | {
      readonly kind: 'starts'
      readonly memberId: string
      /** Another member takes its role first. */
      readonly handsOver?: boolean
      /** The same run brings its data in line with the leader's. */
      readonly rejoins?: boolean
      /** The plan provides for a copy of the writes that only this member has. */
      readonly isSaved?: boolean
    }
  /** It makes the member give way to `leaderId`, whose writes then win. */
  | { readonly kind: 'follows'; readonly memberId: string; readonly leaderId: string }
  /** It discards or rewrites the member's data, which then follows that of `leaderId`. */
  | {
      readonly kind: 'replaces-data'
      readonly memberId: string
      readonly leaderId: string
      /** The setting that keeps the member's data behind on purpose. */
      readonly delayedBy?: string
    }
  /** The member leaves the cluster of `leaderId` for good, and nothing starts it again. */
  | {
      readonly kind: 'retires'
      readonly memberId: string
      readonly leaderId: string
      /** Why it may hold writes of its own that its position does not show. */
      readonly ownWrites?: Translations
    }
  /** It reads the member's data at length, as a copy or a rewind does. Writes may queue behind `locksTables`. */
  | { readonly kind: 'copies-from'; readonly memberId: string; readonly locksTables?: boolean }
  /** It writes below `path` on the member's host, which need not exist. */
  | {
      readonly kind: 'takes-space'
      readonly memberId: string
      readonly path: string
      /** Negative if it frees them. */
      readonly bytes: number
      /** It may take far less. */
      readonly isUpperBound?: true
    }
  /** It promises that the host of these members may reboot. `isWhole`: the cluster has no others. */
  | {
      readonly kind: 'reboots'
      readonly memberIds: readonly string[]
      readonly successors: Successors
      readonly isWhole: boolean
    }

export type EffectOf<Kind extends Effect['kind']> = Extract<Effect, { readonly kind: Kind }>

export const ofKind = <Kind extends Effect['kind']>(effects: readonly Effect[], ...kinds: Kind[]): EffectOf<Kind>[] =>
  effects.filter((each): each is EffectOf<Kind> => kinds.some((kind) => kind === each.kind))

export const membersIn = (effect: Effect): readonly string[] =>
  effect.kind === 'reboots' ? effect.memberIds : [effect.memberId]

const MIB = 1_024 ** 2
const RESERVE = { share: 0.05, bytesMin: 48 * MIB, bytesMax: 8_192 * MIB }

/** The bytes that a step leaves free on a volume of this size, for the logs of the servers on it. */
export const reserveOf = (volumeBytes: number): number =>
  Math.min(RESERVE.bytesMax, Math.max(RESERVE.bytesMin, Math.round(volumeBytes * RESERVE.share)))
