/** The lines of the overview, and the figures in them. Pure. */
import {
  isUnknown,
  unknown,
  vitalOf,
  type ClusterMoment,
  type Measured,
  type VitalName,
} from '../../../../core/observation'
import type { ClusterDerivation } from '../../../../core/observe'
import { sectionOf, worstFirst, type Ranked, type Section } from '../../composables/ranking/model'

export const ORDERS = ['need', 'group', 'name'] as const
export type Order = (typeof ORDERS)[number]

/** Size is the ranking. */
const HEIGHTS_PX = { heading: 23, tall: 44, middle: 27, low: 20.5 } as const
export type Size = keyof typeof HEIGHTS_PX
const SIZES: Readonly<Record<Section, Size>> = {
  'needs-you': 'tall',
  watch: 'middle',
  silenced: 'middle',
  well: 'low',
  stopped: 'low',
}
/** Up to this many clusters there is room for tall rows throughout. */
export const FEW_MAX = 10

export interface Line {
  /** Of a row: the id of its cluster. */
  readonly key: string
  readonly size: Size
  /** The need or group that it stands under, and how many clusters do. */
  readonly section: string
  readonly count: number
  readonly topPx: number
  readonly heightPx: number
}

const names = new Intl.Collator(undefined, { numeric: true })

/** Clusters whose name, engine or group holds every word of `text`. The section with the worst cluster comes first. */
export function linesOf(ranked: readonly Ranked[], order: Order, text: string): readonly Line[] {
  const words = text.toLocaleLowerCase().split(/\s+/)
  const fitting = ranked.filter(({ cluster }) =>
    words.every((word) =>
      `${cluster.name} ${cluster.engine} ${cluster.group ?? ''}`.toLocaleLowerCase().includes(word),
    ),
  )
  fitting.sort(
    (one, other) =>
      (order === 'name' ? 0 : worstFirst(one, other)) || names.compare(one.cluster.name, other.cluster.name),
  )
  const lines: Line[] = []
  let topPx = 0
  for (const [section, rows] of Map.groupBy(
    fitting,
    (row) => ({ need: sectionOf(row), group: row.cluster.group ?? '', name: '' })[order],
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

/** How many clusters came, went, or belong elsewhere. */
export function changesBetween(held: readonly Line[], now: readonly Line[]): number {
  const placesOf = (lines: readonly Line[]) =>
    new Map(
      lines.flatMap(({ key, size, section }) => (size === 'heading' ? [] : [[key, `${size} ${section}`] as const])),
    )
  const [before, after] = [placesOf(held), placesOf(now)]
  return [...new Set([...before.keys(), ...after.keys()])].filter((key) => before.get(key) !== after.get(key)).length
}

function combined(
  values: readonly Measured<number | bigint>[],
  by: (one: number, other: number) => number,
): Measured<number> {
  const known = values.flatMap((value) => (isUnknown(value) ? [] : [Number(value)]))
  return known.length > 0
    ? known.reduce((one, other) => by(one, other))
    : (values.find(isUnknown) ?? unknown('not-measured'))
}

/** Of the members that answer: all their requests, the slowest commit, the longest lag. */
export function figuresOf(
  moment: ClusterMoment | null,
  derivation: ClusterDerivation | null,
): Readonly<Record<'requests' | 'commit' | 'lag' | 'lagBytes', Measured<number>>> {
  const answering = new Set(
    derivation?.topology.nodes.flatMap(({ id, stale, reachability }) => (!stale && reachability === 'ok' ? [id] : [])),
  )
  const vitals = (name: VitalName): Measured<number>[] =>
    (moment?.observations ?? []).map((each) =>
      answering.has(each.nodeId) ? vitalOf(each, name) : unknown('unreachable'),
    )
  const longest = (unit: 'entries' | 'bytes'): Measured<number> =>
    combined(
      (derivation?.lag ?? []).map((lag) => (answering.has(lag.nodeId) ? lag[unit] : unknown('unreachable'))),
      Math.max,
    )
  return {
    requests: combined(vitals('requests-per-second'), (one, other) => one + other),
    commit: combined(vitals('commit-p99-ms'), Math.max),
    lag: longest('entries'),
    lagBytes: longest('bytes'),
  }
}
