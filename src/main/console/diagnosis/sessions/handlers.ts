/** Reads the sessions of a member on demand. */
import { SESSIONS_TIMEOUT_MS, type MemberSessions, type sessionsContract } from '#contract/sessions'
import { errorText, fail, mapText, ok, redactMessage, t, truncate } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { ClustersModule } from '../../clusters/module'
import type { EnginesModule } from '../../engines/module'
import type { PlatformModule } from '../../platform/module'
import { summarize } from './summary'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly engines: EnginesModule
}

const ERROR_CHARACTERS_MAX = 600

/** Null if the engine has no sessions to list. Throws if they cannot be read. */
export async function readSessions(
  { engines, clusters, platform }: Needs,
  clusterId: string,
  nodeId: string,
  signal: AbortSignal,
): Promise<MemberSessions | null> {
  const engine = (await engines.engineOf(clusterId)?.loadSessions?.())?.SESSIONS
  if (engine === undefined) return null
  const observations = clusters.live.lastPublishedView(clusterId)?.moment.observations
  const clientAddress = observations?.find((each) => each.nodeId === nodeId)?.clientAddress
  const raw = await engines.inspect(clusterId, nodeId, signal, (control) => engine.read({ control, clientAddress }))
  return summarize(raw, engine, platform.options.nowMs())
}

export function sessionsHandlers(modules: Needs): Handlers<typeof sessionsContract> {
  /** Callers share a read in progress, so that many windows take one connection. */
  const reading = new Map<string, Promise<MemberSessions | null>>()
  return {
    'sessions.read': async ({ clusterId, nodeId }) => {
      if (modules.clusters.registry.get(clusterId) === null) return fail('not-found', t`There is no such cluster.`)
      const key = `${clusterId} ${nodeId}`
      const read =
        reading.get(key) ?? readSessions(modules, clusterId, nodeId, AbortSignal.timeout(SESSIONS_TIMEOUT_MS))
      reading.set(key, read)
      try {
        const sessions = await read
        return sessions ? ok(sessions) : fail('not-supported', t`Quorate cannot list sessions for this engine.`)
      } catch (error) {
        return fail(
          'unavailable',
          mapText(errorText(error), (each) => redactMessage(truncate(each, ERROR_CHARACTERS_MAX))),
        )
      } finally {
        reading.delete(key)
      }
    },
  }
}
