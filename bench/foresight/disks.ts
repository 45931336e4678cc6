/** "Full in" on generated disks. No answer counts as a miss, and as an infinite error. */
import { forecast, median } from '#core/foresight'
import { DISK_KINDS, generateDisk } from '#core/foresight/disks.fixture'

const DISKS = 500
const percent = (share: number): number => Math.round(100 * share)

export function measureDisks(): object[] {
  return DISK_KINDS.map((kind) => {
    const cpu = process.cpuUsage()
    const results = Array.from({ length: DISKS }, (_, seed) => {
      const { history, nowMs, limit, fullAtMs } = generateDisk(kind, seed)
      const found = forecast(history, limit, nowMs)
      if (found.kind !== 'expected') return { holds: false, error: Infinity, width: Infinity }
      const [latestMs, leftMs] = [found.latestMs ?? Infinity, fullAtMs - nowMs]
      return {
        holds: found.earliestMs <= fullAtMs && fullAtMs <= latestMs,
        error: Math.abs(found.atMs - fullAtMs) / leftMs,
        width: (latestMs - found.earliestMs) / leftMs,
      }
    })
    return {
      kind,
      holdsPercent: percent(results.filter(({ holds }) => holds).length / DISKS),
      medianErrorPercent: percent(median(results.map(({ error }) => error))),
      medianWidthPercent: percent(median(results.map(({ width }) => width))),
      narrowerThanTimeLeftPercent: percent(results.filter(({ width }) => width < 1).length / DISKS),
      cpuMsEach: Math.round(process.cpuUsage(cpu).user / DISKS / 100) / 10,
    }
  })
}
