import { assert, ok, type Random } from '#core/base'
import type { MachineConfig, MachineRecovery, Protocol } from '../machine'
import { ByzantineMachine } from './byzantine'
import type { PbftMachine } from './machine'
import { PbftRecovery } from './recovery'
import type { PbftOptions } from './types'

/** Creates the PBFT `Protocol`, which recovers a machine from storage. The group's voters are its replicas. */
export function pbftProtocol(options: PbftOptions): Protocol<PbftMachine> {
  const { checkpointInterval, windowSize } = options
  if (checkpointInterval !== undefined) {
    assert(
      checkpointInterval > 0 && (windowSize ?? 2 * checkpointInterval) >= checkpointInterval,
      'the watermarks span at least one checkpoint interval',
    )
  }
  return { name: 'pbft', takesCheckpoints: true, recover: (config) => new PbftRecovery(config, options) }
}

export interface ByzantineControl {
  /** Randomness for the Byzantine behaviours. Default: the node's own. */
  readonly random?: Random
  /** Receives the recovered machine, which is honest until `behave` is called. */
  readonly begin: (byzantine: ByzantineMachine) => void
  /** Whether the `forge` behaviour also fabricates client commands. */
  readonly inventsCommands?: boolean
  /** Selects the commands that the `starve` behaviour ignores. */
  readonly isStarved?: (command: Uint8Array) => boolean
}

/** Like `pbftProtocol`, with the same records on disk, but the replica can be made Byzantine. */
export function byzantineProtocol(options: PbftOptions, control: ByzantineControl): Protocol<ByzantineMachine> {
  return { name: 'pbft', takesCheckpoints: true, recover: (config) => byzantineRecovery(config, options, control) }
}

function byzantineRecovery(
  config: MachineConfig,
  options: PbftOptions,
  { random = config.random, begin, ...behaviourOptions }: ByzantineControl,
): MachineRecovery<ByzantineMachine> {
  const inner = new PbftRecovery(config, options)
  return {
    record: (record) => inner.record(record),
    snapshot: (head) => inner.snapshot(head),
    finish: () => {
      const machine = inner.finish()
      if (!machine.ok) return machine
      const { groupId, nodeId, members } = config
      const byzantine = new ByzantineMachine(machine.value, {
        groupId,
        nodeId,
        members,
        signer: options.signer,
        random,
        ...behaviourOptions,
      })
      begin(byzantine)
      return ok(byzantine)
    },
  }
}
