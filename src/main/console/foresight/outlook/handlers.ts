/** Joins the outlook to the live state and the history. */
import { derive } from '#core/observe'
import type { Recorder } from '../../clusters'
import { engineOf } from '../../engines'
import type { UsedHosts } from '../../hosts/used-hosts'
import type { Live } from '../../clusters/live'
import type { Registry } from '../../clusters/registry'
import { Outlook, type OutlookPorts } from './outlook'

interface Sources extends Required<Pick<OutlookPorts, 'certificate'>> {
  readonly nowMs: () => number
  readonly registry: Registry
  readonly live: Live
  readonly recorder: Recorder
  readonly hosts: UsedHosts
}

export const openOutlook = ({ nowMs, registry, live, recorder, hosts, certificate }: Sources): Outlook =>
  new Outlook({
    nowMs,
    certificate,
    clusterIds: () => registry.list().flatMap(({ id, paused }) => (paused ? [] : [id])),
    series: (query) => recorder.series(query),
    sources: (clusterId, atMs) => {
      const info = registry.get(clusterId)
      const past = atMs === null ? null : recorder.past(clusterId, atMs)
      if (info === null || past?.ok === false) return null
      const view = past
        ? { moment: past.value, derivation: derive(past.value, past.value.atMs) }
        : live.lastPublishedView(clusterId)
      const metrics = engineOf({ engine: info.kind })?.metrics?.filter((each) => typeof each !== 'string') ?? []
      return view && { ...view, metrics, hosts: hosts.statusesFor(clusterId) }
    },
  })
