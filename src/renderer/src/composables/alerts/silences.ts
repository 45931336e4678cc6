import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { NewSilence, Silence } from '#contract/silences'
import { siteOf } from '#contract/sites'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'

/** Silences of all clusters: pending, active and expired. */
export const useSilences = defineStore('silences', () => {
  const client = useConsole()
  /** Null until first received. */
  const all = shallowRef<readonly Silence[] | null>(null)
  useStream('silences.watch', {}, (silences) => (all.value = silences))
  /** Returns the silences of a cluster, including those for all clusters of its site. Without one: all. */
  const of = (clusterId: string | undefined, { withDisabled = false } = {}): readonly Silence[] =>
    (all.value ?? []).filter(
      (each) =>
        (withDisabled || each.enabled !== false) &&
        (clusterId === undefined ||
          ((each.clusterId ?? clusterId) === clusterId && siteOf(each.id) === siteOf(clusterId))),
    )
  return {
    all,
    of,
    /** Returns the silences that are active or pending at `atMs`, earliest start first. */
    unexpiredAt: (
      clusterId: string | undefined,
      atMs: number,
      options: { withDisabled?: boolean } = {},
    ): readonly Silence[] =>
      of(clusterId, options)
        .filter(({ untilMs }) => untilMs > atMs)
        .toReversed(),
    add: (silence: NewSilence) => client.call('silences.add', silence),
    end: (silenceId: string) => client.call('silences.end', { silenceId }),
  }
})
