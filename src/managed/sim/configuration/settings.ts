/**
 * Generates a plan's settings for the configuration group of primary-backup and chain replication.
 *
 * That group decides the membership, and runs as real Raft or as a modelled register. Witnesses vote in it but hold no
 * data. The profile is the run's focus: `calm` has no faults, `groups` tests real Raft, `rests` quiescence, `splits`
 * partitions, and `joins` rejoining members.
 */
import type { ProtocolName } from '../../core/machine'
import { PROTOCOL_NAMES, PROTOCOLS } from '../../core/protocols'
import type { ConfigurationPlan, SimulationPlan } from '../plan'
import { oneOf, streamOf } from '../streams'

/** The protocols that have a configuration group. */
export const CONFIGURATION_GROUP_PROTOCOLS: readonly ProtocolName[] = PROTOCOL_NAMES.filter(
  (name) => PROTOCOLS[name].configurationGroup,
)

function generateConfiguration({ profile, seed }: SimulationPlan): ConfigurationPlan {
  const random = streamOf(seed, 'draw configuration')
  const share = (): number => (profile === 'calm' ? 0 : oneOf(random, 0, 0, 0.1, 0.3))
  return {
    by: profile === 'groups' || profile === 'rests' ? 'raft' : 'register',
    hasWitnesses: profile === 'groups' || profile === 'splits',
    lossShare: share(),
    duplicationShare: share(),
    lateShare: profile === 'joins' ? oneOf(random, 0.3, 0.9, 1) : share(),
  }
}

/**
 * Adds the settings. A group with witnesses, or one on real Raft, has fixed voters, so membership changes are removed.
 */
export function withConfiguration(plan: SimulationPlan, configuration = generateConfiguration(plan)): SimulationPlan {
  return {
    ...plan,
    configuration,
    faults: plan.faults.filter(
      ({ kind }) => kind !== 'change-members' || (!configuration.hasWitnesses && configuration.by !== 'raft'),
    ),
  }
}
