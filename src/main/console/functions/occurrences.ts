/** Translates what the recorder publishes into the occurrences that can trigger functions. Leaders are found apart. */
import type { RecordedEvent } from '#contract/history'
import type { Incident } from '#contract/incidents'
import { notificationMessages } from '#contract/judgement-fields'
import { isRunning, type Run } from '#contract/plans'
import type { AlertState } from '#contract/health'
import type { Trigger } from '#contract/triggers'
import type { Happening } from '../alerting/happenings'
import { formatInEnglish } from '../engines/messages'
import {
  eventData,
  leadersIn,
  memberIn,
  operationData,
  triggerOfKind,
  type Cluster,
  type Member,
  type Occurrence,
  type View,
} from './events'

const INCIDENTS_REMEMBERED_MAX = 10_000

const judged = ({ judgement: { title, severity, cause, nextStep } }: Incident) => ({
  title: formatInEnglish(title),
  severity,
  rootCause: cause && { kind: cause.kind, text: formatInEnglish(cause.sentence) },
  nextStep: nextStep && { code: nextStep.code, text: formatInEnglish(nextStep.sentence) },
})

export interface OccurrencePorts {
  readonly nowMs: () => number
  readonly cluster: (clusterId: string) => Cluster | null
  readonly viewOf: (clusterId: string) => View | null
}

export interface Found {
  readonly trigger: Trigger
  readonly clusterId: string | null
  /** Of an operation. */
  readonly verb?: string
  /** The same for each recurrence. */
  readonly what: string
  /** Called only if a function wants it. */
  readonly describe: () => Pick<Occurrence, 'atMs' | 'subject' | 'data'>
}

export class Occurrences {
  readonly #ports: OccurrencePorts
  /** By id: whether it is open. */
  readonly #incidents = new Map<string, boolean>()
  /** By cluster: the leader when the operation in progress began. */
  readonly #operations = new Map<string, { readonly oldLeader: Member | null }>()

  constructor(ports: OccurrencePorts) {
    this.#ports = ports
  }

  of(happening: Happening): Found[] {
    if ('incident' in happening) return this.#ofIncident(happening.incident, happening.isRestored)
    if ('run' in happening) return this.#ofRun(happening.run)
    if ('alert' in happening) return this.#ofAlert(happening.alert, happening.transition)
    const found = 'event' in happening ? this.ofEvent(happening.event) : undefined
    // The others come with more detail in their own form.
    return found === undefined || /^(leader\.changed|alert|operation)/.test(found.trigger) ? [] : [found]
  }

  ofEvent(event: Omit<RecordedEvent, 'id'>): Found | undefined {
    const { kind, clusterId, nodeId, atMs, sentence } = event
    const trigger = triggerOfKind(kind)
    const subject = trigger === 'route.changed' ? String(sentence.parameters['name'] ?? '') : ''
    const describe: Found['describe'] = () => {
      const member = this.member(clusterId, nodeId)
      const leaders =
        trigger === 'leader.lost' ? { oldLeader: member, newLeader: null } : { leader: this.leader(clusterId) }
      return { atMs, subject, data: { ...eventData(event), member, ...leaders } }
    }
    return trigger && { trigger, clusterId, what: `${kind} ${nodeId} ${subject}`, describe }
  }

  member(clusterId: string | null, id: string | null | undefined): Member | null {
    const [cluster, view] = [this.#ports.cluster(clusterId ?? ''), this.#ports.viewOf(clusterId ?? '')]
    return cluster && view && id ? memberIn(view.moment, cluster, id) : null
  }

  leader(clusterId: string | null, group?: string): Member | null {
    const view = this.#ports.viewOf(clusterId ?? '')
    const leaders = view && leadersIn(view)
    return this.member(clusterId, leaders?.get(group ?? '') ?? leaders?.get(''))
  }

  #ofAlert(alert: AlertState, transition: string): Found[] {
    const { id, code, severity, sinceMs, nodeId, silencedUntilMs, issueKey } = alert
    const [trigger, clusterId] = [triggerOfKind(transition), this.#ports.cluster(alert.clusterId)?.id ?? null]
    const describe: Found['describe'] = () => ({
      atMs: this.#ports.nowMs(),
      data: {
        message: formatInEnglish(alert.sentence),
        severity,
        alert: {
          id,
          code,
          sinceMs,
          members: alert.members.map(({ name }) => name),
          isSilenced: silencedUntilMs !== null,
          ...(alert.isNoLongerObserved && { isNoLongerObserved: true }),
        },
        member: this.member(clusterId, nodeId),
        leader: this.leader(clusterId),
      },
    })
    return trigger === undefined ? [] : [{ trigger, clusterId, what: `${transition} ${issueKey}`, describe }]
  }

  /** One that is merged into another counts as resolved. */
  #ofIncident(incident: Incident, isRestored: boolean): Found[] {
    const { id, clusterId, cause, need, sinceMs, untilMs, isSilenced, partOf = null } = incident
    const [wasOpen, isOpen] = [this.#incidents.get(id), untilMs === null && partOf === null]
    this.#incidents.set(id, isOpen)
    const [oldest = ''] = this.#incidents.keys()
    if (this.#incidents.size > INCIDENTS_REMEMBERED_MAX) this.#incidents.delete(oldest)
    if (isRestored || wasOpen === isOpen || (wasOpen === undefined && partOf !== null)) return []
    const describe: Found['describe'] = () => ({
      atMs: this.#ports.nowMs(),
      subject: id,
      data: {
        message: notificationMessages(incident).map(formatInEnglish).join(' '),
        incident: { id, cause, need, sinceMs, untilMs, isSilenced, partOf, ...judged(incident) },
        leader: this.leader(clusterId),
      },
    })
    return [...(wasOpen ? [] : ['incident.opened' as const]), ...(isOpen ? [] : ['incident.resolved' as const])].map(
      (trigger) => ({ trigger, clusterId, what: `${trigger} ${cause}`, describe }),
    )
  }

  #ofRun(run: Run): Found[] {
    const { clusterId, verb, candidate, input } = run.plan
    const begun = this.#operations.get(clusterId)
    if (isRunning(run) === (begun !== undefined)) return []
    const oldLeader = begun ? begun.oldLeader : this.leader(clusterId, input.group)
    if (begun) this.#operations.delete(clusterId)
    else this.#operations.set(clusterId, { oldLeader })
    const describe: Found['describe'] = () => {
      const isPlanned = candidate !== null && (!begun || run.state === 'done')
      const newLeader = isPlanned ? this.member(clusterId, candidate.memberId) : this.leader(clusterId, input.group)
      return { atMs: this.#ports.nowMs(), data: { ...operationData(run.plan, run), oldLeader, newLeader } }
    }
    return [{ trigger: begun ? 'operation.ended' : 'operation.started', clusterId, verb, what: verb, describe }]
  }
}
