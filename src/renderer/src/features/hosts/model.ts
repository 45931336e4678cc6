/** Rows of the host list, and a host's connection trace as hops and steps. Pure. */
import { HOST_UNREACHABLE_AFTER_MS, type HostConnectionTrace, type UsedHost } from '../../../../contract/hosts'
import { SSH_CONNECTION_STEPS, type SshConnectionStep } from '../../../../contract/ssh-connection'
import type { HostConnectionState } from '../../composables/hosts/connection-state'

/** `silent`: it responded earlier but has stopped. `idle`: nothing needs a connection to it. */
export type HostState = 'reached' | 'connecting' | 'asking' | 'silent' | 'failed' | 'idle'

export function stateOf(
  { transport, heardAtMs }: Pick<UsedHost, 'transport' | 'heardAtMs'>,
  way: HostConnectionState,
  nowMs: number,
): HostState {
  if (way === 'asking' || way === 'failed') return way
  if (heardAtMs !== null && nowMs - heardAtMs > HOST_UNREACHABLE_AFTER_MS) return 'silent'
  if (transport !== null || way === 'ready' || way === 'entering') return 'reached'
  return way === 'waiting' ? 'idle' : 'connecting'
}

/** A failure domain: hosts that fail together, and the clusters that their failure would stop. */
export interface Zone<Row> {
  /** Empty: no zone is assigned. */
  readonly name: string
  readonly rows: readonly Row[]
  /** Null if unknown, because a cluster has already stopped or is unreachable. */
  readonly stops: readonly string[] | null
}

/**
 * Groups hosts by zone.
 * @param criticalOf returns the members, hosts and zones that a cluster cannot lose; null if unknown, or if writes have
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
    const isKnown = name !== '' && lost.every(({ clusterId }) => criticalOf(clusterId) !== null)
    const stops = lost
      .filter(({ clusterId, places }) => criticalOf(clusterId)?.some((critical) => places.includes(critical)))
      .map(({ clusterId }) => clusterId)
    return { name, rows: own, stops: isKnown ? [...new Set(stops)] : null }
  })
}

/** Returns whether a host needs the user's attention. Such hosts are named in the page summary. */
export const needsAttention = (state: HostState): boolean =>
  state === 'failed' || state === 'silent' || state === 'asking'

export interface Hop {
  readonly name: string
  readonly cells: readonly {
    readonly step: SshConnectionStep['step']
    readonly said: readonly SshConnectionStep<string>[]
    readonly state: CellState
  }[]
}

/** `none`: the step reported nothing, and the connection attempt continued. */
type CellState = 'passed' | 'failed' | 'untried' | 'none'

/** Returns the hosts on the route with the result of each step. Steps after the first failure are marked as untried. */
export function hopsOf(names: readonly string[], ways: readonly HostConnectionTrace[]): readonly Hop[] {
  let isBroken = false
  return names.map((name) => {
    const steps = ways.find((way) => way.name === name)?.steps ?? []
    return {
      name,
      cells: SSH_CONNECTION_STEPS.map((step) => {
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

/** Returns the step that explains why the last host is unreachable; null if none failed. */
export const failureOf = (hops: readonly Hop[]): SshConnectionStep<string> | null =>
  hops.flatMap(({ cells }) => cells.flatMap(({ said }) => said)).find(({ code }) => code !== null) ?? null

/** Formats the trace as text, for a ticket or a colleague. Steps contain names, addresses and paths, but no secrets. */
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
