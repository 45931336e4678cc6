/**
 * The nightly campaigns (batches of seeds) of each protocol. Together they must hit every cell of the coverage matrix
 * and every coverage event, which each nightly run verifies. The swarm campaign finds the unexpected; the others target
 * what it rarely or never reaches.
 *
 * Coverage counts notable events, and each cell: a fault kind in a phase of the cluster, such as an election. A profile
 * is a named focus, such as `reads`, that biases the generated settings and faults. `kills` enumerates a crash of each
 * process at each step of a sharded cluster.
 */
import type { ProtocolName } from '../../core/machine'
import type { Profile } from '../plan'
import { possibleProfiles, traitsOf } from '../profiles'
import { PROTOCOLS } from '../protocols'
import { KILL_CASES } from '../shards'
import type { CampaignProfile } from './seed'

export interface NightlyCampaign<Name extends CampaignProfile = Profile> {
  readonly name: string
  /** Null: each seed picks its own profile. */
  readonly profile: Name | null
  readonly seeds: number
}

const SWARM: NightlyCampaign = { name: 'swarm', profile: null, seeds: 20_000 }
const PROFILE_SEEDS = 5_000

/** Campaigns that hit the most cells come first, and the swarm last. */
const campaignsOf = (protocol: ProtocolName): readonly NightlyCampaign[] => [
  ...possibleProfiles(protocol)
    .filter((profile) => traitsOf(profile).isNightly)
    .map((profile) => ({ name: profile, profile, seeds: PROFILE_SEEDS }))
    .reverse(),
  SWARM,
]

export const NIGHTLY = Object.fromEntries(PROTOCOLS.map((protocol) => [protocol, campaignsOf(protocol)])) as Readonly<
  Record<ProtocolName, readonly NightlyCampaign[]>
>

const SHARDED: readonly NightlyCampaign<CampaignProfile>[] = [
  { name: 'kills', profile: 'kills', seeds: 4 * KILL_CASES },
  ...(['shards', 'transactions', 'three-phase'] as const).map((profile) => ({
    name: profile,
    profile,
    seeds: PROFILE_SEEDS,
  })),
]

/** Returns the list of a protocol. That of Raft ends with the campaigns of sharded clusters. */
export const nightlyOf = (protocol: ProtocolName): readonly NightlyCampaign<CampaignProfile>[] => [
  ...NIGHTLY[protocol],
  ...(protocol === 'raft' ? SHARDED : []),
]
