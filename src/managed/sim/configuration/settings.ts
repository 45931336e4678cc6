/** What a plan says of the configuration group. */
import type { ProtocolName } from '../../core/machine'
import { PROTOCOL_NAMES, PROTOCOLS } from '../../core/protocols'
import type { ConfigurationPlan, SimulationPlan } from '../plan'
import { one, streamOf } from '../streams'

/** The protocols that have a configuration group. */
export const CONFIGURED: readonly ProtocolName[] = PROTOCOL_NAMES.filter((name) => PROTOCOLS[name].configurationGroup)

function drawConfiguration({ profile, seed }: SimulationPlan): ConfigurationPlan {
  const random = streamOf(seed, 'draw configuration')
  const share = (): number => (profile === 'calm' ? 0 : one(random, 0, 0, 0.1, 0.3))
  return {
    by: profile === 'groups' || profile === 'rests' ? 'raft' : 'register',
    hasWitnesses: profile === 'groups' || profile === 'splits',
    lossShare: share(),
    duplicationShare: share(),
    lateShare: profile === 'joins' ? one(random, 0.3, 0.9, 1) : share(),
  }
}

/** The voters of a configuration group with witnesses, or of a real one, stay the same. */
export function withConfiguration(plan: SimulationPlan, configuration = drawConfiguration(plan)): SimulationPlan {
  return {
    ...plan,
    configuration,
    faults: plan.faults.filter(
      ({ kind }) => kind !== 'change-members' || (!configuration.hasWitnesses && configuration.by !== 'raft'),
    ),
  }
}
