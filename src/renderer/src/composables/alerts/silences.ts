import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { NewSilence, Silence } from '../../../../contract/silences'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'

/** Silences of all clusters: planned, in force and over. */
export const useSilences = defineStore('silences', () => {
  const client = useConsole()
  /** Null until the console has told. */
  const all = shallowRef<readonly Silence[] | null>(null)
  useStream('silences.watch', {}, (silences) => (all.value = silences))
  /** Those of a cluster, and those for all clusters. */
  const of = (clusterId: string): readonly Silence[] =>
    (all.value ?? []).filter((each) => (each.clusterId ?? clusterId) === clusterId)
  return {
    all,
    of,
    /** Those that were in force or planned at a moment, the earliest start first. */
    standing: (clusterId: string, atMs: number): readonly Silence[] =>
      of(clusterId)
        .filter(({ untilMs }) => untilMs > atMs)
        .toReversed(),
    add: (silence: NewSilence) => client.call('silences.add', silence),
    end: (silenceId: string) => client.call('silences.end', { silenceId }),
  }
})
