/** The Multi-Paxos `Protocol`: default options, their validation, and recovery of a machine from storage. */
import { assert } from '#core/base'
import type { Protocol } from '../machine'
import type { PaxosMachine } from './paxos'
import { PaxosRecovery } from './recovery'
import type { PaxosOptions } from './types'

/** The defaults, documented at `PaxosOptions`. Those for leases assume an election timeout of at least ten ticks. */
export const PAXOS_OPTIONS: PaxosOptions = {
  alpha: 1024,
  reads: 'quorum',
  leaseTicks: 10,
  leaseDriftTicks: 3,
  forwarding: false,
  restartedBallot: null,
  forced: null,
  isWatched: false,
}

export function paxosProtocol(options: Partial<PaxosOptions> = {}): Protocol<PaxosMachine> {
  const all: PaxosOptions = { ...PAXOS_OPTIONS, ...options }
  assert(Number.isSafeInteger(all.alpha) && all.alpha > 0, 'the pipeline window holds at least one slot')
  assert(
    all.leaseDriftTicks >= 2 && all.leaseTicks > all.leaseDriftTicks,
    'the drift bound is at least two ticks (one for rounding), and shorter than the lease',
  )
  return {
    name: 'paxos',
    recover: (config) => {
      const { electionTicks, heartbeatTicks } = config.timing
      assert(electionTicks > heartbeatTicks && heartbeatTicks > 0, 'an election timeout is longer than a heartbeat')
      return new PaxosRecovery(config, all)
    },
  }
}
