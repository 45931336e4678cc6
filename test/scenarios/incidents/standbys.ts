/** A primary with two standbys that others run, and optionally the store that they depend on. */
import { vi } from 'vitest'
import {
  unknown,
  type GroupObservation,
  type NodeObservation,
  type Position,
  type Reachability,
} from '#core/observation'
import { responding, expectedMembers, NOW, unreachable } from '#core/observe/cluster.fixture'
import { ENGINES } from '#console/engines/driver-table'
import { formatInEnglish } from '#console/engines/messages'
import { raisesAlert } from '#contract/engines'
import { Watching } from './watching'

const POLL_MS = 500
const IDS = ['n1', 'n2', 'n3']
const DIRECT = { endpoint: 'host:1', path: 'direct' } as const

/** Any rule of any engine by which a cluster refuses writes although it has a leader. */
export const [REFUSING = { engine: '', code: '.' as const }] = ENGINES.flatMap(({ id, rules }) =>
  rules
    .filter(raisesAlert)
    .flatMap(({ code, stops, isEffect, limit, pendingForMs }) =>
      stops === 'all' && !isEffect && limit === null && pendingForMs <= 2_000 ? [{ engine: id, code }] : [],
    ),
)

export const bytes = (value: number): Position => ({ unit: 'bytes', lineage: 'wal', value: BigInt(value) })
export const everyone = <Value>(value: Value): Record<string, Value> => Object.fromEntries(IDS.map((id) => [id, value]))

export class Standbys extends Watching {
  primary: string | null = 'n1'
  timeline = 1n
  written = bytes(1_000)
  down: Record<string, Exclude<Reachability, 'ok'>> = {}
  says: Record<string, Partial<NodeObservation>> = {}
  groups: Record<string, Partial<GroupObservation>> = {}
  /** Of the only member of the store; null if there is none. */
  store: Reachability | null = null

  constructor(engine = REFUSING.engine, healthySeconds = 2) {
    super('c1', expectedMembers(IDS), NOW, engine)
    this.pass(healthySeconds)
  }

  /** From now on things are as `change` says. */
  pass(
    seconds: number,
    change: Partial<Pick<Standbys, 'primary' | 'timeline' | 'written' | 'down' | 'says' | 'groups' | 'store'>> = {},
  ): this {
    Object.assign<Standbys, object>(this, change)
    if (this.store !== null) this.live.expected('etcd', expectedMembers(['e1']))
    for (let ms = 0; ms < seconds * 1000; ms += POLL_MS) {
      const [atMs, { store }] = [Date.now(), this]
      const ofStore =
        store === 'ok'
          ? responding('e1', { voters: ['e1'], leader: 'e1', role: 'leader', atMs })
          : store && unreachable('e1', store, atMs)
      if (ofStore !== null) this.live.observe({ ...ofStore, clusterId: 'etcd' })
      const seen = this.live.lastPublished('etcd')
      const dependency = seen && { clusterId: 'etcd', name: 'etcd', writes: seen.writes, canLose: seen.margin.canLose }
      for (const id of IDS)
        this.live.observe({ ...this.member(id), source: DIRECT, ...(dependency && { dependency }), ...this.says[id] })
      vi.advanceTimersByTime(POLL_MS)
    }
    return this
  }

  cards(clusterId: string | null = null): string[] {
    return this.incidents(clusterId).map(
      ({ what, untilMs }) => `${untilMs === null ? 'open' : 'over'}: ${what.map(formatInEnglish).join(' ')}`,
    )
  }

  private member(id: string): NodeObservation {
    const { primary, written, down } = this
    if (id in down) return unreachable(id, down[id], Date.now())
    const said = responding(id, {
      rule: 'primary',
      role: id === primary ? 'primary' : 'standby',
      leader: primary,
      fence: { kind: 'pg-timeline', value: this.timeline },
      atMs: Date.now(),
    })
    const log = { firstAvailable: bytes(0), last: written, persisted: written, committed: written, applied: written }
    return {
      ...said,
      groups: said.groups.map((group) => ({ ...group, members: unknown('not-reported'), log, ...this.groups[id] })),
    }
  }
}
