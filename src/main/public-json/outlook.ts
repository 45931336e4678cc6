/** An item of the outlook as JSON. */
import type { OutlookItem } from '#contract/outlook'
import { formatInEnglish } from '#console/engines/messages'

export function publicOutlookItem(item: OutlookItem, cluster: string | null) {
  const { clusterId, kind, nodeId, name, slot, forecast, trend } = item
  const expected = forecast.kind === 'expected' ? forecast : null
  return {
    clusterId,
    cluster,
    kind,
    nodeId,
    name,
    slot,
    state: forecast.kind,
    atMs: expected?.atMs ?? null,
    earliestMs: expected?.earliestMs ?? null,
    latestMs: expected?.latestMs ?? null,
    rateChangedAtMs: expected?.rateChangedAtMs ?? null,
    value: trend?.last?.value ?? null,
    limit: trend?.limit ?? null,
    unit: trend?.unit ?? null,
    sentence: formatInEnglish(item.sentence),
  }
}
