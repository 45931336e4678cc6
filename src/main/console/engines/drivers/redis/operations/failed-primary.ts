/** What the failovers of plain replication and of a Cluster shard share. */
import { t } from '#core/base'
import { fencingStep } from '#console/operations/fenced-condition'
import { askOrFail } from '#console/operations/members'
import type { ClusterSnapshot, Condition, Step } from '#console/operations/verb'
import { numericField, type Fields } from '../fields'
import { isMasterLinkUp, isPrimary } from '../info'
import { offsetOf } from './candidate'
import type { RedisControl } from './control'
import type { Member } from './group'

/** By default, an idle primary pings its replicas every 10 s. */
const SILENCE_SECONDS_MIN = 11
const FOUND_NO_SERVER = /Could not connect to \w+ at \S+ (Connection refused|No such file)/

export const SWITCH_OVER = t`Plan a switchover instead, which loses no data. If the primary has just failed, try again in a few seconds.`

/** A link to a primary that hangs stays up until repl-timeout, so silence counts too. */
export const hasHeardSource = (info: Fields): boolean =>
  isMasterLinkUp(info) && !(numericField(info, 'master_last_io_seconds_ago') >= SILENCE_SECONDS_MIN)

export const candidateReady = (candidate: Member & { readonly offset: number }): Condition<RedisControl> => ({
  code: 'candidate-ready',
  text: t`${candidate.name} is a replica and still has its data`,
  async check(context) {
    const info = await askOrFail(context, candidate, (control) => control.info())
    if (!isPrimary(info) && info.get('loading') !== '1' && offsetOf(info) >= candidate.offset) return null
    return {
      message: t`${candidate.name} is loading, has lost data, or is no longer a replica.`,
      advice: t`Check the cluster, and make a new plan.`,
    }
  },
})

export const stopPrimary = (primary: Member, service: ClusterSnapshot['services'][string]): Step<RedisControl> =>
  fencingStep(primary, service, FOUND_NO_SERVER)
