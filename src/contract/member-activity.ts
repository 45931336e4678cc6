/** What the member of a waiting step is doing, and its words for the window and the terminal. */
import * as v from 'valibot'
import { joined, t, type Text, type Translations } from '#core/base'
import { formatBytes } from '#core/observe/messages'
import { lagText } from './activity-fields'

export const memberActivitySchema = v.object({
  /** The index of the step. */
  step: v.number(),
  member: v.string(),
  /**
   * `host-lost`: its host is out of reach. `starting`: its process runs, but does not serve yet. `preparing`: the
   * source of its copy makes a checkpoint or a snapshot. `behind`: it replicates, with `lag`.
   */
  state: v.picklist(['host-lost', 'silent', 'starting', 'preparing', 'copying', 'loading', 'behind', 'responding']),
  /** Its state in the engine's spelling, such as `creating replica`. */
  reported: v.optional(v.string()),
  /** What its server has started, such as `pg_rewind`. */
  program: v.optional(v.string()),
  /** Rounded to two digits. */
  copiedBytes: v.optional(v.number()),
  lag: v.optional(v.object({ amount: v.number(), unit: v.picklist(['bytes', 'entries', 'seconds']) })),
})
export type MemberActivity = v.InferOutput<typeof memberActivitySchema>

function stateText({ member, state, copiedBytes, lag }: MemberActivity): Text {
  if (copiedBytes !== undefined) return t`${member} has copied about ${formatBytes(copiedBytes)}.`
  if (lag !== undefined) return t`${member} is behind by ${lagText(lag.amount, lag.unit)}.`
  return {
    'host-lost': t`Waiting for the host of ${member} to respond again.`,
    silent: t`${member} is not responding.`,
    starting: t`${member} is starting or recovering.`,
    preparing: t`${member} is waiting for the source of its copy.`,
    copying: t`${member} is copying the data.`,
    loading: t`${member} is loading its data, or replaying its log.`,
    behind: t`${member} is catching up.`,
    responding: t`${member} is responding.`,
  }[state]
}

export function describeActivity(activity: MemberActivity): Translations {
  const { reported, program } = activity
  return joined(
    stateText(activity),
    reported && t`Its state is "${reported}".`,
    program && t`It is running ${program}.`,
  )
}
