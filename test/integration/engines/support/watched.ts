/** A real engine attached to a real console, as a window sees it. */
import { expect, vi } from 'vitest'
import type { ActivityReport } from '#contract/activity'
import type { Target } from '#contract/engines'
import type { ClusterView } from '#contract/clusters'
import { untilRecovery } from '#contract/incidents'
import { formatInEnglish } from '#console/engines/messages'
import { startConsole, value } from '../../support/console'
import { until } from '../../support/until'
import { PATIENCE_MS } from './servers'

/** They tell how busy the machine of the test is, and nothing about the engine. */
export const OF_THE_MACHINE = [
  'high-latency',
  'slow-disk',
  'kafka.disk-full',
  'zookeeper.latency',
  'zookeeper.fsync-time',
  'zookeeper.snapshot-time',
]
/** Shortens the wait for an alert to end. */
const RESOLVE_AFTER_MS = 500

export interface Seen extends ClusterView {
  /** The sentence at the top, in English. */
  readonly sentence: string
}

export type Watched = Awaited<ReturnType<typeof watch>>

/** The console ends with the test. */
export async function watch(target: Target) {
  const { client } = await startConsole()
  const { id: clusterId } = value(await client.call('engines.attach', { name: 'Watched', target }))
  for (const { code, enabled } of value(await client.call('health.rules', { clusterId }))) {
    value(
      await client.call('health.setRule', {
        clusterId,
        code,
        enabled: enabled && !OF_THE_MACHINE.includes(code),
        resolveAfterMs: RESOLVE_AFTER_MS,
      }),
    )
  }
  const see = async (): Promise<Seen> => {
    const view = value(await client.call('clusters.view', { clusterId }))
    return { ...view, sentence: formatInEnglish(view.derivation.sentence) }
  }
  const alerts = async () => value(await client.call('health.list', { clusterId, resolvedSinceMs: 0, limit: 1_000 }))
  const incidentsSince = async (fromMs: number) =>
    value(await client.call('incidents.list', { clusterId, fromMs, toMs: null, limit: 100 }))
  /** Waits for a condition. If it never holds, the error tells what was seen last. */
  async function untilSeen(what: string, holds: (seen: Seen) => boolean | Promise<boolean>): Promise<Seen> {
    try {
      return await until(what, PATIENCE_MS, async () => {
        const seen = await see()
        return (await holds(seen)) && seen
      })
    } catch (error) {
      const { sentence, derivation, moment } = await see()
      throw new Error(
        [
          `Never seen: ${what}.`,
          sentence,
          ...derivation.issues.map((issue) => formatInEnglish(issue.sentence)),
          ...moment.observations.flatMap(({ reason }) => reason ?? []),
        ].join('\n'),
        { cause: error },
      )
    }
  }
  return {
    client,
    clusterId,
    see,
    alerts,
    untilSeen,
    incidentsSince,
    /** Waits until the activity since then satisfies `holds`. */
    untilActivity: (what: string, fromMs: number, holds: (report: ActivityReport) => boolean) =>
      vi.waitFor(
        async () => {
          const report = value(await client.call('activity.readNamed', { clusterId, fromMs, toMs: Date.now() }))
          if (!holds(report)) throw new Error(`Never seen: ${what}.\n${JSON.stringify(report)}`)
          return report
        },
        { timeout: 60_000, interval: 1_000 },
      ),
    untilSaid: (sentence: RegExp) =>
      untilSeen(`the sentence ${sentence.source}`, (seen) => sentence.test(seen.sentence)),
    untilFiring: (code: string) =>
      untilSeen(`the alert ${code}`, async () =>
        (await alerts()).some((alert) => alert.code === code && alert.phase === 'firing'),
      ),
    /** Until all members take part and no alert is open. */
    untilWell: () =>
      untilSeen(
        'all is well',
        async ({ derivation }) =>
          derivation.state === 'quorate' && (await alerts()).every(({ phase }) => phase === 'resolved'),
      ),
    /** Until all members take part and no incident is open, other than for its loss. */
    untilRecovered: () =>
      untilSeen(
        'the end of every incident',
        async ({ derivation }) =>
          derivation.state === 'quorate' &&
          (await incidentsSince(0)).map(untilRecovery).every(({ untilMs }) => untilMs !== null),
      ),
    /** The codes of the alerts that have fired since then, each once and sorted. */
    firedSince: async (sinceMs: number) =>
      [
        ...new Set(
          (await alerts()).flatMap(({ code, firedAtMs }) => (firedAtMs !== null && firedAtMs >= sinceMs ? [code] : [])),
        ),
      ].sort(),
  }
}

/** Waits until an alert reports a fault that began then, and expects it in the only incident. */
export async function expectOneIncident(watched: Watched, sinceMs: number): Promise<void> {
  await watched.untilSeen('an alert', async () => (await watched.firedSince(sinceMs)).length > 0)
  const incidents = await watched.incidentsSince(sinceMs)
  const causes = incidents.map((each) => `${each.cause} from ${each.sinceMs - sinceMs} ms: ${each.alertIds.join()}`)
  expect.soft(causes, causes.join('\n')).toHaveLength(1)
}
