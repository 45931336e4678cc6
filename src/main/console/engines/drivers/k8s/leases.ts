/** Reads the leader election leases, and judges them over time. */
import * as v from 'valibot'
import { ok, t, type Text } from '#core/base'
import type { GroupFacts, Reading } from '#core/observation'
import type { ApiClient, Attempt } from '#main/kubernetes'

const SYSTEM = 'kube-system'
const CONTROL_PLANE = ['kube-scheduler', 'kube-controller-manager', 'cloud-controller-manager']
const LIMITS = {
  leases: 1_000,
  readings: 50,
  holdersInSummary: 3,
  holdersInDetails: 50,
  timeoutMs: 3_000,
  /** An operator's lease that has been expired for longer was left behind by its removal. */
  abandonedAfterMs: 3_600_000,
  changesWithinMs: 15 * 60_000,
  movedForMs: 60_000,
  /** Each API server renews a lease of its own every 10 s. */
  serverRenewalMs: 10_000,
  serverAliveMs: 30_000,
  /** A renewal may be this late without a fault. */
  renewalSlackMs: 3_000,
  /** A version that no server reaches for this long is from before a restore. */
  newestVersionMs: 60_000,
} as const

const text = v.nullish(v.pipe(v.string(), v.maxLength(1_024)), '')
const leaseSchema = v.pipe(
  v.object({
    metadata: v.object({ name: text, namespace: text, labels: v.nullish(v.record(v.string(), v.string()), {}) }),
    spec: v.nullish(
      v.object({
        holderIdentity: text,
        renewTime: text,
        leaseDurationSeconds: v.nullish(v.number(), 0),
        leaseTransitions: v.nullish(v.number(), 0),
      }),
      {},
    ),
  }),
  v.transform(({ metadata: { name, namespace, labels }, spec }) => {
    const isControlPlane = namespace === SYSTEM && CONTROL_PLANE.includes(name)
    return {
      name: isControlPlane ? name : `${namespace}/${name}`,
      isControlPlane,
      isOfServer: 'apiserver.kubernetes.io/identity' in labels || labels['k8s.io/component'] === 'kube-apiserver',
      identity: spec.holderIdentity,
      /** The host or pod, without the id that is new at each start. */
      holder: spec.holderIdentity.replace(/_[\da-f-]{36}$/, ''),
      renewTime: spec.renewTime,
      durationMs: spec.leaseDurationSeconds * 1_000,
      transitions: spec.leaseTransitions,
    }
  }),
)
const listSchema = v.object({
  metadata: v.object({ resourceVersion: text }),
  items: v.nullish(v.array(v.fallback(v.nullable(leaseSchema), null)), []),
})
type Lease = v.InferOutput<typeof leaseSchema>

export interface LeaseList {
  readonly leases: readonly Lease[]
  /** Null if it is not a number. */
  readonly version: bigint | null
  /** The server's clock. */
  readonly dateMs: number
  /** What the user lacks to see them all; null if nothing. */
  readonly missingPrivilege: Text | null
}

const ALL_LEASES = t`list leases cluster-wide`

/** `isCached` accepts an answer from the server's cache, which may be arbitrarily old. */
export async function listLeases(
  client: ApiClient,
  ownNamespace: string,
  isCached = false,
): Promise<Attempt<LeaseList>> {
  const list = (scope: string) =>
    client.get(
      {
        // The leases of nodes are heartbeats, and there may be thousands.
        path: `/apis/coordination.k8s.io/v1/${scope}leases?fieldSelector=metadata.namespace!%3Dkube-node-lease&limit=${LIMITS.leases}${isCached ? '&resourceVersion=0' : ''}`,
        privilege: ALL_LEASES,
        timeoutMs: LIMITS.timeoutMs,
      },
      listSchema,
    )
  const all = await list('')
  const isForbidden = !all.ok && all.error.status === 403
  const results = isForbidden
    ? await Promise.all([...new Set([SYSTEM, ownNamespace])].map((each) => list(`namespaces/${each}/`)))
    : [all]
  const failed = results.find((each) => !each.ok && each.error.status !== 403)
  if (failed?.ok === false) return failed
  const lists = results.flatMap((each) => (each.ok ? [each.value] : []))
  const version = lists[0]?.metadata.resourceVersion ?? ''
  return ok({
    leases: lists.flatMap(({ items }) => items.flatMap((each) => each ?? [])),
    version: /^\d+$/.test(version) ? BigInt(version) : null,
    dateMs: lists[0]?.dateMs || Date.now(),
    missingPrivilege: isForbidden ? ALL_LEASES : null,
  })
}

export interface LeaseReport {
  readonly readings: readonly Reading[]
  /** By lease. */
  readonly holders: Readonly<Record<string, string>>
  readonly held: number | undefined
  /** Of the control plane's lease that was renewed longest ago. */
  readonly renewalAgeMs: number | undefined
  readonly runningServers: number
}

interface Tracked extends Lease {
  /** By the console's monotonic clock, so that a holder's wrong clock matters only until its next renewal. */
  readonly renewedAtMs: number
  readonly movedAtMs: readonly number[]
}

function track(lease: Lease, before: Tracked | undefined, dateMs: number, nowMs: number): Tracked {
  if (before === undefined)
    return { ...lease, renewedAtMs: nowMs - Math.max(0, dateMs - Date.parse(lease.renewTime) || 0), movedAtMs: [] }
  const moves = Math.min(Math.max(0, lease.transitions - before.transitions), LIMITS.readings)
  return {
    ...lease,
    renewedAtMs: lease.renewTime === before.renewTime ? before.renewedAtMs : nowMs,
    movedAtMs: [
      ...before.movedAtMs.filter((atMs) => nowMs - atMs < LIMITS.changesWithinMs),
      ...Array<number>(moves).fill(nowMs),
    ],
  }
}

const isHeld = ({ identity, renewedAtMs, durationMs }: Tracked, nowMs: number): boolean =>
  identity !== '' && nowMs - renewedAtMs <= durationMs

function readingsOf(lease: Tracked, nowMs: number): Reading[] {
  const { name: subject, holder, isControlPlane, renewedAtMs, movedAtMs } = lease
  const about = { about: null, subject }
  const changes: Reading[] =
    movedAtMs.length > 1 ? [{ rule: 'k8s.lease-changes', ...about, value: movedAtMs.length }] : []
  if (isHeld(lease, nowMs))
    return nowMs - (movedAtMs.at(-1) ?? -Infinity) < LIMITS.movedForMs
      ? [{ rule: 'k8s.lease-moved', ...about, detail: holder }, ...changes]
      : changes
  if (isControlPlane) return [{ rule: 'k8s.no-leader', ...about }, ...changes]
  return nowMs - renewedAtMs < LIMITS.abandonedAfterMs ? [{ rule: 'k8s.lease-expired', ...about }, ...changes] : []
}

/** The leases of one cluster. Its API servers share this, so that one whose answers are older than another's shows. */
export class LeaseTracker {
  #leases = new Map<string, Tracked>()
  /** When the last accepted list was requested. Leases are judged as of then. */
  #readAtMs = 0
  /** The number of lists that showed a renewal. */
  #renewals = 0
  #newest: { readonly version: bigint; readonly atMs: number } | null = null

  /** Returns false, and ignores the list, if it is older than one that had arrived before it was requested. */
  accept({ leases, version, dateMs }: LeaseList, requestedAtMs: number, nowMs: number): boolean {
    const newest = this.#newest
    if (version !== null && newest !== null && version < newest.version && nowMs - newest.atMs < LIMITS.newestVersionMs)
      return requestedAtMs <= newest.atMs
    // The time is that of its first arrival, unless it must be kept from expiring.
    const isSame = version === newest?.version && nowMs - newest.atMs < LIMITS.newestVersionMs / 2
    if (!isSame) this.#newest = version === null ? null : { version, atMs: nowMs }
    if (leases.some(({ name, renewTime }) => this.#leases.get(name)?.renewTime !== renewTime)) this.#renewals += 1
    this.#leases = new Map(leases.map((each) => [each.name, track(each, this.#leases.get(each.name), dateMs, nowMs)]))
    this.#readAtMs = requestedAtMs
    return true
  }

  /**
   * A renewal is an ordinary write through the API, and each server makes its own. /readyz only reads, and the resource
   * version also advances when events expire, so neither shows that a full etcd rejects writes.
   */
  progress(): GroupFacts {
    const all = [...this.#leases.values()]
    const ageMsOf = (leases: readonly Tracked[]): number =>
      Math.max(0, this.#readAtMs - Math.max(...leases.map(({ renewedAtMs }) => renewedAtMs)))
    const [ageMs, ofServers] = [ageMsOf(all), all.filter(({ isOfServer }) => isOfServer)]
    if (all.length === 0) return {}
    const oldestMs = Math.min(ageMs, ageMsOf(ofServers) - LIMITS.serverRenewalMs)
    return {
      commits: this.#renewals,
      committedAgoMs: ageMs,
      ...(ofServers.length > 0 && {
        waiting:
          oldestMs < LIMITS.renewalSlackMs ? [] : [{ on: 'commit', oldestMs, reason: { rule: 'k8s.no-renewals' } }],
      }),
    }
  }

  report(): LeaseReport {
    const nowMs = this.#readAtMs
    const all = [...this.#leases.values()]
    // A lease without a duration is only a marker.
    const elections = all
      .filter(({ isOfServer, durationMs }) => !isOfServer && durationMs > 0)
      .sort((one, other) => Number(other.isControlPlane) - Number(one.isControlPlane))
    const held = elections.filter((each) => isHeld(each, nowMs))
    const listed = held.slice(0, LIMITS.holdersInSummary).map(({ name, holder }) => `${name} → ${holder}`)
    const detail = [...listed, ...(held.length > listed.length ? [`+${held.length - listed.length}`] : [])].join(', ')
    const ages = elections.flatMap((each) => (each.isControlPlane ? [Math.max(0, nowMs - each.renewedAtMs)] : []))
    return {
      readings: [
        ...elections.flatMap((each) => readingsOf(each, nowMs)).slice(0, LIMITS.readings),
        ...(held.length > 0 ? [{ rule: 'k8s.lease-holders', about: null, detail } as const] : []),
      ],
      holders: Object.fromEntries(held.slice(0, LIMITS.holdersInDetails).map(({ name, holder }) => [name, holder])),
      held: all.length === 0 ? undefined : held.length,
      renewalAgeMs: ages.length === 0 ? undefined : Math.round(Math.max(...ages)),
      runningServers: all.filter((each) => each.isOfServer && nowMs - each.renewedAtMs < LIMITS.serverAliveMs).length,
    }
  }
}
