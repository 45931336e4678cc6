/**
 * How a wiped or another cluster is noticed if the engine has no id for one: the leader no longer holds what it held
 * before, and neither does any other member that answers. Each member is compared only with itself, so a failover to
 * one that lags is no such case. Pure.
 */
import type { EngineRule } from '../../../contract/engines'
import type { Reading } from '../../../core/observation'

type Counts = Readonly<Record<string, bigint>>

/** How far the data of one member has come, by counts that a restart or a failover does not lower. */
export interface Trail {
  readonly counts: Counts
  /** A later trail continues this one if it reaches any of these. Left out: `counts`. */
  readonly continuedBy?: Counts
  /** In the engine's own notation. */
  readonly label: string
}

interface Fall {
  readonly from: Trail
  readonly to: Trail
  readonly atMs: number
}

/** How long the fall of a member counts, and how long that of the cluster is reported. */
const REMEMBERED_MS = 3_600_000
const LABEL_CHARACTERS_MAX = 120

function continues({ counts }: Trail, earlier: Trail): boolean {
  const marks = Object.entries(earlier.continuedBy ?? earlier.counts)
  return marks.length === 0 || marks.some(([name, count]) => (counts[name] ?? -1n) >= count)
}

export class Trails {
  readonly #rule: Reading['rule']
  readonly #members = new Map<string, { readonly last: Trail; readonly fall: Fall | null }>()
  #found: { readonly reading: Reading; readonly atMs: number } | null = null

  constructor(engineId: string) {
    this.#rule = `${engineId}.went-back`
  }

  heard(memberId: string, trail: Trail, atMs: number): void {
    const { last = trail, fall = null } = this.#members.get(memberId) ?? {}
    const standing = fall !== null && atMs - fall.atMs < REMEMBERED_MS && !continues(trail, fall.from) ? fall : null
    this.#members.set(memberId, {
      last: trail,
      fall: standing ?? (continues(trail, last) ? null : { from: last, to: trail, atMs }),
    })
  }

  /** Call it after a whole round, with the members that have answered in it. */
  judge(
    answering: readonly { readonly id: string; readonly name: string; readonly leads: boolean }[],
    atMs: number,
  ): void {
    const known = answering.flatMap((member) =>
      this.#members.has(member.id) ? [{ ...member, fall: this.#members.get(member.id)?.fall }] : [],
    )
    const leader = known.find(({ leads }) => leads)
    if (!leader?.fall || known.some(({ fall }) => fall === null)) return
    const detail = [leader.fall.from, leader.fall.to]
      .map(({ label }) => label.slice(0, LABEL_CHARACTERS_MAX))
      .join(' → ')
    this.#found = { reading: { rule: this.#rule, about: null, subject: leader.name, detail }, atMs }
    // The data of now is what later answers have to continue.
    for (const [id, { last }] of this.#members) this.#members.set(id, { last, fall: null })
  }

  /** Null unless the cluster has lately gone back. */
  readingAt(atMs: number): Reading | null {
    return this.#found !== null && atMs - this.#found.atMs < REMEMBERED_MS ? this.#found.reading : null
  }

  keepOnly(memberIds: ReadonlySet<string>): void {
    for (const id of this.#members.keys()) if (!memberIds.has(id)) this.#members.delete(id)
  }
}

/** The rule of an engine whose driver reports trails. */
export const wentBackRule = (engineId: string): EngineRule => ({
  code: `${engineId}.went-back`,
  severity: 'warning',
  limit: null,
  pendingForMs: 0,
  source: 'Quorate',
  words: {
    en: {
      title: 'The data went back',
      says: 'The cluster was wiped or restored, or another cluster answers at its addresses: {subject} went back ({detail}), and no member that answered had the earlier data.',
      cause: 'The members started without their data or from a backup, or the addresses now lead to other servers.',
      advice:
        'If you did not mean this, stop the writes, check where the addresses lead, and keep the data of members that are down. The alert ends after one hour.',
    },
    'zh-CN': {
      title: '数据发生倒退',
      says: '集群已被清空或从备份恢复，或者这些地址上是另一个集群：{subject} 发生倒退（{detail}），且应答的成员都没有此前的数据。',
      cause: '成员在没有数据的情况下启动或从备份启动，或者这些地址现在指向别的服务器。',
      advice: '如果这不是有意为之，请停止写入，检查地址指向何处，并保留已停机成员的数据。此告警一小时后结束。',
    },
  },
})
