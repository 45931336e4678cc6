/** Whether one cluster can do without a pod. */
import type { ConsoleMessageKey } from '#contract/console-messages'
import { formatNames, lossOf, type ImpactSubject, type LocalizedMessage } from '#core/observe'

export interface Pod {
  readonly namespace: string
  readonly name: string
  readonly uid: string
  readonly isTerminating: boolean
}

export interface Member {
  readonly id: string
  readonly name: string
  /** Null if it has none now. */
  readonly pod: Pod | null
}

export type Reason = ConsoleMessageKey extends infer Key ? (Key extends `eviction.${infer Why}` ? Why : never) : never

export interface Objection {
  readonly reason: Reason
  /** The other members that count as lost. */
  readonly unavailable: readonly Member[]
}

export interface Evidence {
  readonly subject: ImpactSubject
  readonly members: readonly Member[]
  /** The members that responded to a poll after the eviction was requested. */
  readonly responding: ReadonlySet<string>
  /** The uids of the pods whose eviction was just allowed. */
  readonly granted: { has(uid: string): boolean }
  /** The members whose host is in maintenance. */
  readonly reserved?: ReadonlyMap<string, unknown> | undefined
}

/** Returns null if the pod may go. */
export function objectionTo(
  evicted: Pod,
  { subject, members, responding, granted, reserved }: Evidence,
): Objection | null {
  // It goes whatever the verdict is.
  if (evicted.isTerminating) return null
  const own = members.filter(({ pod }) => pod?.uid === evicted.uid)
  const isLeaving = (pod: Pod | null): boolean => pod !== null && (pod.isTerminating || granted.has(pod.uid))
  const unavailable = members.filter(
    (each) => !own.includes(each) && (!responding.has(each.id) || isLeaving(each.pod) || reserved?.has(each.id)),
  )
  const { outcome, failed } = lossOf(subject, new Set([...own, ...unavailable].map(({ id }) => id)))
  if (own.every(({ id }) => failed.has(id) && !responding.has(id))) return null
  return outcome === 'stops-writes' || outcome === 'needs-promotion' || outcome === 'unknown'
    ? { reason: outcome, unavailable }
    : null
}

/** Without an objection, it says that the eviction is allowed. */
export function sentenceOf(pod: string, cluster: string, objection: Objection | null): LocalizedMessage {
  if (objection === null) return { key: 'event.eviction-granted', parameters: { pod } }
  const parameters = { pod, cluster, whyKey: `eviction.${objection.reason}` }
  return objection.unavailable.length === 0
    ? { key: 'event.eviction-refused', parameters }
    : { key: 'event.eviction-refused-others', parameters: { ...parameters, names: formatNames(objection.unavailable) } }
}
