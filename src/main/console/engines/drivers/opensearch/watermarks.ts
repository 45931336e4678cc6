/** A node's disks against the watermarks of shard allocation. Pure. */
import type { NodeStats, Settings } from './responses'

const PREFIX = 'cluster.routing.allocation.disk'
export const DISK_THRESHOLDS = `${PREFIX}.threshold_enabled`

/** NaN unless it is a size. */
function bytesOf(text = ''): number {
  const [, amount, unit = ''] = /^([\d.]+) ?([bkmgtp])b?$/.exec(text.toLowerCase()) ?? []
  return Number(amount) * 1_024 ** 'bkmgtp'.indexOf(unit)
}

/** A watermark is the free space itself, or a used share, for which Elasticsearch caps the free space. */
function freeBytesAt(name: string, totalBytes: number, settings: Settings): number {
  const { [`${PREFIX}.watermark.${name}`]: value, [`${PREFIX}.watermark.${name}.max_headroom`]: headroom } = settings
  const share = value?.endsWith('%') ? parseFloat(value) / 100 : Number(value)
  return Number.isNaN(share) ? bytesOf(value) : Math.min(totalBytes * (1 - share), bytesOf(headroom) || Infinity)
}

export interface Disk {
  readonly usedShare: number
  /** 1 at the flood stage; NaN if that is unknown. */
  readonly floodShare: number
  /** The highest watermark that is exceeded, with its value. */
  readonly exceeded: string | undefined
}

/** Judges the data path with the least free space, as the engine does. */
export function diskOf({ fs }: NodeStats, settings: Settings): Disk {
  const [path] = fs?.data.toSorted((a, b) => (a.available_in_bytes ?? 0) - (b.available_in_bytes ?? 0)) ?? []
  const { total_in_bytes: total = NaN, available_in_bytes: free = NaN } = path ?? {}
  const reserve = (name: string): number =>
    settings[DISK_THRESHOLDS] === 'false' ? NaN : freeBytesAt(name, total, settings)
  const name = ['flood_stage', 'high', 'low'].find((each) => free < reserve(each))
  return {
    usedShare: 1 - free / total,
    floodShare: Math.min(1, (total - free) / Math.max(1, total - reserve('flood_stage'))),
    exceeded: name && `${name} = ${settings[`${PREFIX}.watermark.${name}`]}`,
  }
}
