/** Looks for a member's server among the processes of its container. */
import { guardOf } from '#contract/deployment'
import type { MemberHostState } from '#core/host'
import type { Engine } from '../../engines/engine'
import type { Place } from '../../hosts/places/place'

/** Returns the test that the container's command lacks, if the gate would ask for one. */
async function missingGuard(engine: Engine, place: Place): Promise<string | undefined> {
  const [operations, definition] = await Promise.all([engine.loadOperations?.(), place.definition()])
  if (!definition.ok || definition.value === null) return undefined
  const launch = operations?.OPERATIONS.readLaunch?.(definition.value.startup, definition.value.mounts)
  return launch?.copiesDespite && launch.dataDirectory ? guardOf(launch, launch.dataDirectory) : undefined
}

export async function withServerSought(state: MemberHostState, engine: Engine, place: Place): Promise<MemberHostState> {
  if (state.container === undefined || state.process !== 'running') return state
  const server = (await engine.loadCauses?.())?.CAUSES.processes ?? new RegExp(`^(java|${engine.id})$`)
  if (state.container.programs.some((name) => server.test(name))) return state
  const guard = await missingGuard(engine, place)
  // Not `absent`: the server may be about to start.
  return { ...state, process: 'unknown', withoutServer: { ...(guard !== undefined && { guard }) } }
}
