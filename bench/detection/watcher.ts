/** One build's `quorate serve` with default settings. None of these reads ends a cluster's quiet. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Target } from '#contract/engines'
import { until } from '#test/integration/support/until'
import type { Build } from '../compare/builds'
import { TIMEOUT_MS, value } from '../fleet/stage'
import { startServe, temporaryFolder } from '../observe/serve-process'

/** They are true of a busy machine. */
const OF_THE_MACHINE = ['high-latency', 'slow-disk']
/** Only a quiet cluster has responses that are this old. */
const RESTED_MS = 1_200
/** Between two reads, which load the server. An alert carries its own time. */
const PAUSE_MS = 400

export type Watcher = Awaited<ReturnType<typeof startWatcher>>

export async function startWatcher(build: Build) {
  const { client } = await startServe(temporaryFolder(), [], null, { build, role: 'admin' })

  async function attach(name: string, target: Target) {
    const { id: clusterId } = value(await client.call('engines.attach', { name, target }))
    const view = async () => value(await client.call('clusters.view', { clusterId }))
    const alerts = async () => value(await client.call('health.list', { clusterId, resolvedSinceMs: 0, limit: 100 }))
    const describe = async (): Promise<string> => (await alerts()).map(({ code, phase }) => `${code} ${phase}`).join()
    const waitFor = <Value>(what: string, condition: () => Promise<Value | undefined | false>): Promise<Value> =>
      until(`${what} (${build.name})`, TIMEOUT_MS, () => pause(PAUSE_MS).then(condition), describe)
    const observations = async () => (await view()).moment.observations
    return {
      untilHealthy: () => waitFor('a healthy cluster', async () => (await view()).derivation.need === 'well'),
      /** Resolves once all members have responded after a rest, and the next rest has begun. */
      untilQuietPoll: () =>
        waitFor('a quiet cluster', async () => {
          const [before, nowMs] = [await observations(), Date.now()]
          if (!before.every(({ atMs, graceMs }) => graceMs && nowMs - atMs > RESTED_MS)) return false
          const after = await until('the next poll', TIMEOUT_MS, async () => {
            const all = await pause(PAUSE_MS / 4).then(observations)
            return all.every(({ atMs }) => atMs > nowMs) && all
          })
          return after.every(({ graceMs }) => graceMs)
        }),
      firstAlert: (beganAtMs: number) =>
        waitFor('an alert', async () => {
          if ((await observations()).some(({ isUntimed }) => isUntimed))
            throw new Error('The console is starved of CPU, and withholds warnings. Measure on an idle machine.')
          return (await alerts())
            .map(({ code, firedAtMs }) => ({ code, afterMs: (firedAtMs ?? -Infinity) - beganAtMs }))
            .sort((one, other) => one.afterMs - other.afterMs)
            .find(({ code, afterMs }) => afterMs >= 0 && !OF_THE_MACHINE.includes(code))
        }),
      [Symbol.asyncDispose]: async () =>
        void value(await client.call('engines.detach', { clusterId, deleteHistory: true })),
    }
  }
  return { attach }
}
