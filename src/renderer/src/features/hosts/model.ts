/** Rows of the list of hosts, and the way to one as hops and steps. Pure. */
import { HOST_SILENT_AFTER_MS, type HostWay, type UsedHost } from '../../../../contract/hosts'
import { REACH_STEPS, type ReachStep } from '../../../../contract/reach'
import type { WayState } from '../../composables/hosts/way'

/** `silent`: it has answered before. `idle`: nobody wants to reach it. */
export type HostState = 'reached' | 'connecting' | 'asking' | 'silent' | 'failed' | 'idle'

export function stateOf(
  { transport, heardAtMs }: Pick<UsedHost, 'transport' | 'heardAtMs'>,
  way: WayState,
  nowMs: number,
): HostState {
  if (way === 'asking' || way === 'failed') return way
  if (heardAtMs !== null && nowMs - heardAtMs > HOST_SILENT_AFTER_MS) return 'silent'
  if (transport !== null || way === 'ready' || way === 'entering') return 'reached'
  return way === 'waiting' ? 'idle' : 'connecting'
}

/** Hosts that fail together, and the clusters that this would stop. */
export interface Zone<Row> {
  /** Empty: nobody has said. */
  readonly name: string
  readonly rows: readonly Row[]
  /** Null: nothing can be said, as a cluster has stopped already or is not heard. */
  readonly stops: readonly string[] | null
}

/**
 * @param criticalOf what a cluster cannot lose: members, hosts and zones; null if it cannot be told, or if writes have
 * stopped
 */
export function zonesOf<Row extends { readonly host: UsedHost }>(
  rows: readonly Row[],
  zones: Readonly<Record<string, string>>,
  criticalOf: (clusterId: string) => readonly string[] | null,
): readonly Zone<Row>[] {
  const names = [...new Set(rows.map(({ host }) => zones[host.name] ?? ''))].sort(
    (one, other) => Number(one === '') - Number(other === '') || one.localeCompare(other),
  )
  return names.map((name) => {
    const own = rows.filter(({ host }) => (zones[host.name] ?? '') === name)
    const lost = own.flatMap(({ host }) =>
      host.runs.map(({ clusterId, members }) => ({ clusterId, places: [name, host.name, ...members] })),
    )
    const isTold = name !== '' && lost.every(({ clusterId }) => criticalOf(clusterId) !== null)
    const stops = lost
      .filter(({ clusterId, places }) => criticalOf(clusterId)?.some((critical) => places.includes(critical)))
      .map(({ clusterId }) => clusterId)
    return { name, rows: own, stops: isTold ? [...new Set(stops)] : null }
  })
}

/** Hosts that need somebody, which are told in the first line. */
export const needsYou = (state: HostState): boolean => state === 'failed' || state === 'silent' || state === 'asking'

export interface Hop {
  readonly name: string
  readonly cells: readonly {
    readonly step: ReachStep['step']
    readonly said: readonly ReachStep<string>[]
    readonly state: CellState
  }[]
}

/** `none`: nothing was told of the step, and the way went on. */
type CellState = 'passed' | 'failed' | 'untried' | 'none'

/** The hosts on the way, and what each step met with. Behind the first step that failed nothing was tried. */
export function hopsOf(names: readonly string[], ways: readonly HostWay[]): readonly Hop[] {
  let isBroken = false
  return names.map((name) => {
    const steps = ways.find((way) => way.name === name)?.steps ?? []
    return {
      name,
      cells: REACH_STEPS.map((step) => {
        const said = isBroken ? [] : steps.filter((each) => each.step === step)
        const state: CellState = isBroken
          ? 'untried'
          : said.length === 0
            ? 'none'
            : said.some(({ code }) => code !== null)
              ? 'failed'
              : 'passed'
        isBroken ||= state === 'failed'
        return { step, said, state }
      }),
    }
  })
}

/** Why the last host is not reached; null if nothing went wrong. */
export const failureOf = (hops: readonly Hop[]): ReachStep<string> | null =>
  hops.flatMap(({ cells }) => cells.flatMap(({ said }) => said)).find(({ code }) => code !== null) ?? null

/** Returns the parts of a step that reports a changed key, to be set one below the other; null for any other step. */
export function changedKeyOf({
  code,
  text,
}: ReachStep<string>): { readonly known: string; readonly where: string; readonly shown: string } | null {
  const [, known, where = '', shown = ''] = /Known: (.+?) \((.+)\)\. Shown: (.+)\.$/.exec(text) ?? []
  return code === 'host-key-changed' && known !== undefined ? { known, where, shown } : null
}

/** The same as text, for a ticket or a colleague. Steps hold names, addresses and paths, and no secrets. */
export function reportOf(hops: readonly Hop[]): string {
  const lines = hops.flatMap(({ name, cells }) => [
    name,
    ...cells.flatMap(({ step, said, state }) =>
      state === 'untried'
        ? [`  - ${step}: not tried`]
        : said.map(({ ok, text }) => `  ${ok ? '+' : 'x'} ${step}: ${text}`),
    ),
  ])
  const hint = failureOf(hops)?.hint
  return [...lines, ...(hint ? [hint] : [])].join('\n')
}
