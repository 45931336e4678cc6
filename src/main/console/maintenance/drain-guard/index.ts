/**
 * The drain guard: decides, counts and records the evictions that an API server submits
 * (docs/reference/drain-guard.md).
 */
import type { AuditRecord } from '#contract/audit'
import { DRAIN_GUARD_PATH, type drainGuardContract } from '#contract/drain-guard'
import type { RecordedEvent } from '#contract/history'
import { nameKey, ok } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { ImpactSubject, LocalizedMessage } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { retry } from '../../platform/time/wait'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { Grants, type SharedKeys } from './grants'
import { contextOfKey, keyOf } from './keys'
import { mayUsePod, memberIn, namespacesOf, podClusterOf, type Attached, type PodCluster } from './pod-clusters'
import { objectionTo, sentenceOf, type Objection, type Pod, type Reason } from './verdict'

/** Under `failurePolicy: Ignore` silence allows an eviction, so a refusal must come before the webhook's timeout. */
const VERDICT_TIMEOUT_MS = 8_000
const GRANT_RETRY = { timeoutMs: 2_000, intervalMs: 50 }
/** A drain asks again every 5 s. The same verdict on a pod is recorded once in this time. */
const RECORD_AGAIN_AFTER_MS = 10 * 60_000

export interface DrainGuardSettings {
  readonly secret: string
  /** Names of clusters. */
  readonly except: readonly string[]
  readonly grantLifetimeMs: number
}

export interface Eviction {
  readonly context: string
  readonly namespace: string
  readonly name: string
  readonly isDryRun: boolean
  /** The Kubernetes user that asks. */
  readonly user: string
}

export interface Verdict {
  readonly isAllowed: boolean
  /** One sentence in English. Null for the pod of no guarded cluster. */
  readonly text: string | null
}

export interface DrainGuardPorts {
  readonly nowMs: () => number
  /** Resolves once all clusters are loaded. */
  readonly loaded: () => Promise<unknown>
  readonly clusters: () => readonly { readonly id: string; readonly name: string }[]
  readonly attached: (clusterId: string) => Attached | null
  /** Polls every member now. */
  readonly poll: (clusterId: string) => Promise<readonly NodeObservation[]>
  readonly subjectOf: (clusterId: string) => ImpactSubject
  /** The members whose host is in maintenance. */
  readonly reservedIn?: (clusterId: string) => ReadonlyMap<string, unknown>
  readonly shared: SharedKeys
  readonly formatInEnglish: (message: LocalizedMessage) => string
  readonly event: (event: Omit<RecordedEvent, 'id'>) => void
  readonly audit: (record: AuditRecord) => void
}

/** `cluster` is null if the clusters were not loaded in time. */
interface Finding {
  readonly cluster: PodCluster | null
  readonly objection: Objection | null
}

const objection = (reason: Reason): Objection => ({ reason, unavailable: [] })

export class DrainGuard {
  readonly #ports: DrainGuardPorts
  readonly #grants: Grants
  /** The last verdict that was recorded, by cluster and pod. */
  readonly #recorded = new Map<string, { readonly text: string; readonly atMs: number }>()
  #settings: DrainGuardSettings | null = null
  #serverUrl: string | null = null

  constructor(ports: DrainGuardPorts) {
    this.#ports = ports
    this.#grants = new Grants(ports.shared, ports.nowMs)
  }

  readonly handlers = {
    'drainGuard.setup': async () => {
      await this.#ports.loaded()
      const secret = this.#settings?.secret
      const contexts = [...namespacesOf(this.#podClusters())].map(([context, namespaces]) => ({
        context,
        namespaces,
        path: secret === undefined ? null : `.${DRAIN_GUARD_PATH}${keyOf(secret, context)}`,
      }))
      return ok({ serverUrl: this.#serverUrl, contexts })
    },
  } satisfies Handlers<typeof drainGuardContract>

  /** Null turns the guard off. */
  declare(settings: DrainGuardSettings | null): void {
    this.#settings = settings
  }

  setAddress(url: string): void {
    this.#serverUrl = url
  }

  /** Returns the Kubernetes context that a key stands for; null if the key is wrong, or the guard is off. */
  contextOf(key: string): string | null {
    return this.#settings && contextOfKey(this.#settings.secret, key)
  }

  /** Returns the members whose pods are going, or were just allowed to. */
  evictedIn(clusterId: string): string[] {
    const [granted, members] = [this.#grants.current(), this.#podClusters().find(({ id }) => id === clusterId)?.members]
    return (members ?? []).flatMap(({ id, pod }) => (pod && (pod.isTerminating || granted.has(pod.uid)) ? id : []))
  }

  async review(eviction: Eviction): Promise<Verdict> {
    const findings =
      (await withTimeoutOr(this.#assess(eviction), VERDICT_TIMEOUT_MS, null)) ??
      [this.#concerned(eviction)[0] ?? null].map((cluster) => ({ cluster, objection: objection('late') }))
    const objecting = findings.filter((each) => each.objection !== null)
    const texts = (objecting.length > 0 ? objecting : findings).map((each) => this.#report(eviction, each))
    return { isAllowed: objecting.length === 0, text: texts[0] ?? null }
  }

  /** Returns the guarded clusters that have, or may have, a member in the pod. */
  #concerned(eviction: Eviction): PodCluster[] {
    const except = new Set(this.#settings?.except.map(nameKey))
    return this.#podClusters().filter((each) => !except.has(nameKey(each.name)) && mayUsePod(each, eviction))
  }

  #podClusters(): PodCluster[] {
    return this.#ports.clusters().flatMap((each) => podClusterOf(each, this.#ports.attached(each.id)))
  }

  async #assess(eviction: Eviction): Promise<readonly Finding[]> {
    await this.#ports.loaded()
    // The pods are read before the poll, so a member that has a new pod responds from that one.
    const clusters = this.#concerned(eviction)
    const unlisted = clusters.find(({ members }) => members === null)
    if (unlisted !== undefined) return [{ cluster: unlisted, objection: objection('unlisted') }]
    const pod = memberIn(clusters[0] ?? null, eviction)?.pod
    if (!pod) return []
    const polls = await Promise.all(clusters.map(({ id }) => this.#ports.poll(id)))
    const responding = polls.map(
      (all) => new Set(all.flatMap((each) => (each.reachability === 'ok' ? each.nodeId : []))),
    )
    return retry(
      () => this.#decide(pod, clusters, responding, eviction.isDryRun),
      (findings) => findings[0]?.objection?.reason === 'unshared',
      GRANT_RETRY,
    )
  }

  /** Nothing is awaited between the reading of the grants and the new grant. */
  async #decide(
    pod: Pod,
    clusters: readonly PodCluster[],
    responding: readonly ReadonlySet<string>[],
    isDryRun: boolean,
  ): Promise<Finding[]> {
    const granted = this.#grants.current()
    const judge = (): Finding[] =>
      clusters.map((cluster, at) => ({
        cluster,
        objection: objectionTo(pod, {
          subject: this.#ports.subjectOf(cluster.id),
          members: cluster.members ?? [],
          responding: responding[at] ?? new Set(),
          granted,
          reserved: this.#ports.reservedIn?.(cluster.id),
        }),
      }))
    const findings = judge()
    if (isDryRun || pod.isTerminating || findings.some((each) => each.objection !== null)) return findings
    // Another server may have reserved a host meanwhile, without knowing of this grant.
    if (await this.#grants.add(pod.uid, this.#settings?.grantLifetimeMs ?? 0)) return judge()
    // Every server counts a member that does not respond as lost, with or without a grant.
    const responds = clusters.some(({ members }, at) =>
      members?.some((each) => each.pod?.uid === pod.uid && responding[at]?.has(each.id)),
    )
    return responds ? clusters.map((cluster) => ({ cluster, objection: objection('unshared') })) : findings
  }

  /** Records the verdict, unless it is that of a dry run or a repetition. Returns its sentence. */
  #report(eviction: Eviction, finding: Finding): string {
    const { nowMs, formatInEnglish, event, audit } = this.#ports
    const { context, namespace, name, user, isDryRun } = eviction
    const [pod, clusterId, atMs] = [`${namespace}/${name}`, finding.cluster?.id ?? null, nowMs()]
    const sentence = sentenceOf(pod, finding.cluster?.name ?? '', finding.objection)
    const [text, member] = [formatInEnglish(sentence), memberIn(finding.cluster, eviction)]
    for (const [key, last] of this.#recorded) if (atMs - last.atMs >= RECORD_AGAIN_AFTER_MS) this.#recorded.delete(key)
    const key = `${clusterId ?? ''} ${member?.pod?.uid ?? pod}`
    if (isDryRun || this.#recorded.get(key)?.text === text) return text
    this.#recorded.set(key, { text, atMs })
    const outcome = finding.objection?.reason ?? 'ok'
    const [kind, severity] = outcome === 'ok' ? (['granted', 'info'] as const) : (['refused', 'warning'] as const)
    event({ atMs, clusterId, nodeId: member?.id ?? null, kind: `eviction-${kind}`, severity, sentence })
    audit({ caller: `${user} (kubernetes)`, action: 'drainGuard.evict', clusterId, details: { context, pod }, outcome })
    return text
  }
}
