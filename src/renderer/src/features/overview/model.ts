/** The rows of the overview. Pure. */
import { sectionOf, worstFirst, type RankedCluster, type Section } from '../../composables/ranking/model'

export const ORDERS = ['need', 'group', 'site', 'name'] as const
export type Order = (typeof ORDERS)[number]

/** Row heights: the more attention a cluster needs, the taller its row. */
const HEIGHTS_PX = { heading: 23, tall: 44, middle: 27, low: 20.5 } as const
export type Size = keyof typeof HEIGHTS_PX
const SIZES: Readonly<Record<Section, Size>> = {
  'needs-you': 'tall',
  watch: 'middle',
  silenced: 'middle',
  well: 'low',
  stopped: 'low',
}
/** Up to this many clusters, every row is tall. */
export const FEW_MAX = 10

export interface Line {
  /** For a cluster row: the cluster id. */
  readonly key: string
  readonly size: Size
  /** The section (attention level, group or site) that the line belongs to, and the number of clusters in it. */
  readonly section: string
  readonly count: number
  readonly topPx: number
  readonly heightPx: number
}

const names = new Intl.Collator(undefined, { numeric: true })

/**
 * Returns the lines for the clusters whose name, engine, group or site contains every word of `text`. The section with
 * the worst cluster comes first.
 */
export function linesOf(ranked: readonly RankedCluster[], order: Order, text: string): readonly Line[] {
  const words = text.toLocaleLowerCase().split(/\s+/)
  const matching = ranked.filter(({ cluster }) =>
    words.every((word) =>
      `${cluster.name} ${cluster.engine} ${cluster.group ?? ''} ${cluster.site ?? ''}`
        .toLocaleLowerCase()
        .includes(word),
    ),
  )
  matching.sort(
    (one, other) =>
      (order === 'name' ? 0 : worstFirst(one, other)) || names.compare(one.cluster.name, other.cluster.name),
  )
  const lines: Line[] = []
  let topPx = 0
  for (const [section, rows] of Map.groupBy(
    matching,
    (row) => ({ need: sectionOf(row), group: row.cluster.group ?? '', site: row.cluster.site ?? '', name: '' })[order],
  )) {
    const add = (key: string, size: Size): void => {
      lines.push({ key, size, section, count: rows.length, topPx, heightPx: HEIGHTS_PX[size] })
      topPx += HEIGHTS_PX[size]
    }
    if (order !== 'name') add(`# ${section}`, 'heading')
    for (const row of rows) add(row.cluster.id, ranked.length <= FEW_MAX ? 'tall' : SIZES[sectionOf(row)])
  }
  return lines
}

/** Counts the clusters that were added, removed, or moved to another section or row size. */
export function changesBetween(frozen: readonly Line[], now: readonly Line[]): number {
  const placesOf = (lines: readonly Line[]) =>
    new Map(
      lines.flatMap(({ key, size, section }) => (size === 'heading' ? [] : [[key, `${size} ${section}`] as const])),
    )
  const [before, after] = [placesOf(frozen), placesOf(now)]
  return [...new Set([...before.keys(), ...after.keys()])].filter((key) => before.get(key) !== after.get(key)).length
}
