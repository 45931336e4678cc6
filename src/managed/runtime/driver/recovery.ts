/**
 * Recovery at start: replays the log in order into the protocol machine and the snapshot store, then restores the state
 * machine from the newest snapshot.
 */
import { AssertionError, fail, ok, t, type Result } from '#core/base'
import { MACHINE_RECORD_TYPE_MAX, type ProtocolMachine, type LeaderlessState } from '../../core/machine'
import type { StateMachine } from '../../core/statemachine'
import type { DriverLimits } from './limits'
import { SnapshotStore } from './snapshot-store'
import type { DriverOptions } from './types'

export interface Recovered<Machine> {
  readonly machine: Machine
  readonly store: SnapshotStore
  readonly stateMachine: StateMachine
}

const HINT = t`Rebuild this member from the others.`

export function recover<Machine extends ProtocolMachine>(
  options: DriverOptions<Machine>,
  limits: DriverLimits,
): Result<Recovered<Machine>, 'corrupt'> {
  const { groupId, nodeId, members, timing, random, storage, wallMs } = options
  const store = new SnapshotStore(storage)
  const recovery = options.protocol.recover({
    groupId,
    nodeId,
    members,
    timing,
    random,
    storage,
    limits,
    wallMs,
    snapshots: store,
  })
  const stateMachine = recovery.state ? stateMachineOf(recovery.state) : options.stateMachine
  for (const record of options.recovered) {
    // Low record types belong to the protocol, and the others to snapshots.
    if (record.type <= MACHINE_RECORD_TYPE_MAX) {
      const read = recovery.record(record)
      if (!read.ok) return read
      continue
    }
    const found = store.replay(record)
    if (!found.ok) return found
    const read = found.value === null ? ok() : recovery.snapshot(found.value)
    if (!read.ok) return read
  }
  const complete = store.finish()
  if (!complete.ok) return complete
  const restored = restoreNewest({ ...options, stateMachine }, store)
  if (!restored.ok) return restored
  const machine = recovery.finish()
  return machine.ok ? ok({ machine: machine.value, store, stateMachine }) : machine
}

/** Adapts the replica that a leaderless protocol maintains itself. */
const stateMachineOf = (state: LeaderlessState): StateMachine => ({
  query: (query) => state.query(query),
  snapshot: () => state.snapshot(),
  restore: (snapshot) => state.restore(snapshot),
  hash: () => state.hash(),
  apply: () => {
    throw new AssertionError('a leaderless protocol emits no commands to apply')
  },
})

function restoreNewest(
  { stateMachine, onRestored }: DriverOptions,
  store: SnapshotStore,
): Result<undefined, 'corrupt'> {
  const head = store.latest()
  if (head === null) return ok()
  // The head is the snapshot's metadata. A witness stores no state, so its snapshots have no chunks.
  if (head.chunks > 0) {
    const state = store.state()
    const isRestored = state !== null && stateMachine.restore(state).ok
    if (!isRestored || stateMachine.hash() !== head.stateHash)
      return fail('corrupt', t`The snapshot of index ${head.index} is not the state that was written.`, HINT)
  }
  onRestored?.(head.index)
  return ok()
}
