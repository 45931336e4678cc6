/** Joins outboxes to the console: what is open, how each kind is sent, and which server may send. */
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import type { OpenSharedList, SharedList } from '#contract/ha'
import { CONSOLE_ALERTS_ID, type AlertState } from '#contract/health'
import { audiblePart, partIn } from '#contract/incident-groups'
import { untilRecovery, type Incident, type ReportLanguage } from '#contract/incidents'
import type { SecretStore } from '#contract/ports'
import { KIND_TRAITS, RECEIVER_LIMITS } from '#contract/receivers'
import { isSharedFault } from '#contract/system'
import type { LocalizedMessage } from '#core/observe'
import { notificationText } from '#console/engines/messages'
import { isEnabled } from '#console/platform/resources'
import { intercept } from '#console/platform/seam'
import { deliver } from './deliver'
import type { Delivery } from './delivery'
import { mayContinue, type Evidence } from './endings'
import type { Outgoing } from './entry'
import {
  alertLetter,
  fingerprintOf,
  incidentAnnotations,
  judgementAnnotations,
  testLetter,
  type Letter,
  type Notification,
  type Wording,
} from './message'
import type { OutboxPolicy, OutboxPorts, Subject } from './outbox'
import { asUnobserved } from './page'
import { ALERTMANAGER, PACES } from './services'
import { isDeclared, show, type Settings } from './settings'
import { sentPageSchema, SharedRecord, type SentPage } from './shared-record'
import { isRouted, sharedKey, subjectsFor } from './subjects'

/** Attempts are at most a minute apart: about an hour for webhooks and commands, and a day for the others. */
export const ATTEMPTS_MAX = { plain: 60, service: 24 * 60 } as const
const TEST_ID = 'test'

/** The id of the notice, and the key of the alert, that a receiver fails. */
export const faultIdOf = (receiverId: string): string => `receiver-${receiverId}`

/** The election among the servers of a highly available console. */
export interface Election {
  /** Asked right before each delivery. */
  mayNotify(): boolean
  onChange(listener: () => void): () => void
  readonly openList: OpenSharedList
}

export interface DispatcherPorts {
  readonly secrets: SecretStore
  readonly nowMs: () => number
  /** Null if there is no such cluster. */
  readonly cluster: (
    clusterId: string,
  ) => { readonly name: string; readonly kind?: string; readonly isDeclared?: boolean } | null
  readonly isSandbox?: (clusterId: string) => boolean
  /** Returns the summary of a cluster, if it has been observed. */
  readonly summaryOf: (clusterId: string) => LocalizedMessage | undefined
  /** Returns an incident, open or ended, or the one into which it was merged. */
  readonly incident: (id: string) => Incident | null
  readonly clusters: { idOf(name: string): string | null }
  readonly evidence: Evidence
  /** Whether a poll has been evaluated since this time, or there is nothing to poll. */
  readonly hasPolledSince: (atMs: number) => boolean
}

export class Dispatcher {
  /** Pending and firing, by id. */
  alerts: ReadonlyMap<string, AlertState> = new Map()
  /** The incidents that have a page of their own, by id. One that has ended stays while it has a late account. */
  readonly incidents = new Map<string, Incident>()
  /** `url` and `name` are those of the configuration file, and `address` is where the server listens. */
  server: { url?: string | undefined; name?: string | undefined; address?: string } = {}
  private readonly ports: DispatcherPorts
  private readonly writerId = randomBytes(8).toString('hex')
  private group: { readonly election: Election; readonly list: SharedList<SentPage> } | null = null

  /** False while every receiver is down. */
  private readonly canPage: () => boolean

  constructor(ports: DispatcherPorts, canPage: () => boolean) {
    this.canPage = canPage
    this.ports = ports
  }

  /** From now on, declared receivers get the notifications of declared clusters from one server. */
  join(election: Election, onChange: () => void): void {
    if (this.group !== null) return
    this.group = { election, list: election.openList('notifications', v.array(sentPageSchema)) }
    election.onChange(onChange)
    this.group.list.onChange(onChange)
  }

  subjectsFor(settings: Settings): Subject[] {
    const subjects = subjectsFor(show(settings, this.nameOf), {
      alerts: this.alerts,
      incidents: [...this.incidents.values()],
      nowMs: this.ports.nowMs(),
      site: this.server.url ?? '',
      nameOf: this.nameOf,
      isSandbox: this.ports.isSandbox,
      wordingOf: (clusterId, language) => this.wordingOf(clusterId, language),
      isShared: (clusterId, alerts) =>
        this.group !== null &&
        isDeclared(settings) &&
        (clusterId === CONSOLE_ALERTS_ID
          ? alerts.every(({ issueKey }) => isSharedFault(issueKey))
          : this.ports.cluster(clusterId)?.isDeclared === true),
    })
    return subjects.flatMap((subject) => {
      const alert = this.alerts.get(subject.id)
      if (alert?.clusterId !== CONSOLE_ALERTS_ID) return subject
      if (alert.issueKey === faultIdOf(settings.id)) return []
      if (settings.target.kind !== 'pagerduty' || subject.keys) return subject
      // One server's recovery must not end the page about another's fault.
      const fingerprint = fingerprintOf(`${this.writerId}/${alert.issueKey}`)
      return { ...subject, letter: () => ({ ...subject.letter(), fingerprint }) }
    })
  }

  /** `current` returns the receiver's settings, which may change. */
  portsFor(current: () => Settings): Omit<OutboxPorts, 'onProgress'> {
    const { nowMs, incident } = this.ports
    let shared: SharedRecord | null = null
    return {
      nowMs,
      policy: () => this.policyOf(current()),
      shared: () => (shared ??= this.sharedRecordOf(current())),
      mayContinue: ({ id, letter }) => (incident(id)?.untilMs ?? null) === null && this.mayContinue(letter),
      mergedInto: (id) => {
        const found = KIND_TRAITS[current().target.kind].gets === 'incidents' ? incident(id) : null
        return found?.untilMs === null && found.id !== id ? found.id : null
      },
      probe: ({ atMs }) => this.probeMessage(current(), atMs),
      send: (outgoing, stop) => this.send(current(), outgoing, stop),
    }
  }

  testMessage({ language = 'en' }: Settings): Outgoing[] {
    return [{ id: TEST_ID, letter: testLetter(this.ports.nowMs(), language), heard: null, resolvedAtMs: null }]
  }

  /** The end of the receiver's own fault, which is true if it arrives. */
  private probeMessage({ id, target, language = 'en' }: Settings, startsAtMs: number): Outgoing[] | null {
    if (target.kind === 'heartbeat') return null
    const [issue, cluster] = [faultIdOf(id), this.nameOf(CONSOLE_ALERTS_ID)]
    const letter = {
      labels: { alertname: 'receiver-fails', cluster, cluster_id: CONSOLE_ALERTS_ID, issue, severity: 'warning' },
      annotations: { summary: notificationText([{ key: 'notice.receiver-works', parameters: {} }], language) },
      startsAtMs,
      fingerprint: fingerprintOf(`${CONSOLE_ALERTS_ID}/${issue}`),
    }
    return [{ id: issue, letter, heard: null, resolvedAtMs: this.ports.nowMs() }]
  }

  private policyOf(settings: Settings): OutboxPolicy {
    const { target } = settings
    const { gets } = KIND_TRAITS[target.kind]
    return {
      isDisabled: !isEnabled(settings),
      attemptsMax: target.kind === 'webhook' || target.kind === 'command' ? ATTEMPTS_MAX.plain : ATTEMPTS_MAX.service,
      // PagerDuty adds it to the open page. Elsewhere it is a further message.
      sendsEscalation: gets === 'alerts' || target.kind === 'pagerduty',
      pace: PACES[target.kind],
      ...(target.kind === 'alertmanager' && { repeatMs: ALERTMANAGER.repeatMs }),
      ...(target.kind === 'heartbeat' && {
        repeatMs: target.everyMs ?? RECEIVER_LIMITS.heartbeatMs.default,
        // A standby's beat would hide that the active server has stopped polling.
        shouldRepeat: (lastAtMs) =>
          this.canPage() &&
          this.ports.hasPolledSince(lastAtMs) &&
          (!isDeclared(settings) || this.group?.election.mayNotify() !== false),
      }),
    }
  }

  private sharedRecordOf(settings: Settings): SharedRecord | null {
    if (this.group === null || !isDeclared(settings)) return null
    const { election, list } = this.group
    return new SharedRecord({
      receiverId: settings.id,
      writerId: this.writerId,
      list,
      nowMs: this.ports.nowMs,
      mayNotify: () => election.mayNotify(),
      mayBeOpen: (letter) => this.mayBeOpen(letter),
    })
  }

  /** Another server, which may have sent the page, may have another id for the cluster. */
  private clusterIdOf({ labels: { cluster_id: id = '', cluster = '' }, keys }: Letter): string {
    return keys === undefined || this.ports.cluster(id) ? id : (this.ports.clusters.idOf(cluster) ?? id)
  }

  private mayContinue(letter: Letter): boolean {
    const clusterId = this.clusterIdOf(letter)
    if (!this.ports.evidence.isJudged(clusterId)) return true
    return [...this.alerts.values()].some((alert) => alert.clusterId === clusterId && mayContinue(letter, alert))
  }

  /** Its cluster was removed, its rule disabled, or it is no longer routed to this receiver. */
  private endsUnobserved({ id, letter, resolvedAtMs }: Outgoing): boolean {
    const [{ cluster, incident, evidence }, clusterId] = [this.ports, this.clusterIdOf(letter)]
    if (resolvedAtMs === null || clusterId === CONSOLE_ALERTS_ID) return false
    const open = this.incidents.get(id)
    const lasts = open && untilRecovery(partIn(open, clusterId)).untilMs === null
    if (cluster(clusterId) === null || this.alerts.has(id) || lasts) return true
    return (incident(id)?.alertIds ?? [id]).some((each) => evidence.wasAbandoned(each))
  }

  private mayBeOpen(letter: Letter): boolean {
    const [{ labels, keys = [] }, { evidence }, clusterId] = [letter, this.ports, this.clusterIdOf(letter)]
    return (
      !this.ports.hasPolledSince(0) ||
      !evidence.isJudged(clusterId) ||
      evidence.unseenMembers(clusterId).some((id) => keys.some((key) => key.includes(id))) ||
      [...this.alerts.values()].some((alert) => {
        const cluster = this.nameOf(alert.clusterId)
        return (
          keys.includes(sharedKey(cluster, alert)) || (alert.code === 'not-observed' && cluster === labels['cluster'])
        )
      })
    )
  }

  readonly nameOf = (clusterId: string): string => {
    if (clusterId !== CONSOLE_ALERTS_ID) return this.ports.cluster(clusterId)?.name ?? clusterId
    return this.server.name === undefined ? 'Quorate' : `Quorate ${this.server.name}`
  }

  private wordingOf(clusterId: string, language: ReportLanguage): Wording {
    const kind = this.ports.cluster(clusterId)?.kind
    return { language, kind, cluster: this.nameOf(clusterId), situation: this.ports.summaryOf(clusterId) }
  }

  private send(settings: Settings, outgoing: readonly Outgoing[], stop: AbortSignal): Promise<Delivery> {
    const { target, language = 'en' } = settings
    const [route, names] = [show(settings, this.nameOf), { nameOf: this.nameOf, isSandbox: this.ports.isSandbox }]
    const isTitled = KIND_TRAITS[target.kind].gets === 'incidents'
    const describe = ({ id, letter, heard, resolvedAtMs }: Outgoing): Notification => {
      const accountOf = (incidentId: string): Incident | null => {
        const whole = this.ports.incident(incidentId)
        return whole?.accounts ? (audiblePart(whole, (each) => isRouted(each, route, names)) ?? null) : whole
      }
      const incident = isTitled ? accountOf(id) : null
      if (incident === null) {
        // An escalation or a repetition has the current texts.
        const alert = heard === null ? undefined : this.alerts.get(id)
        const open = [...this.incidents.values()].find(({ alertIds }) => alertIds.includes(id))
        const account = open && partIn(open, this.clusterIdOf(letter))
        const link = this.linkTo(letter.labels['cluster_id'] ?? '', isTitled ? account?.id : undefined)
        const annotations = {
          ...(alert ? alertLetter(alert, this.wordingOf(alert.clusterId, language)) : letter).annotations,
          ...(account && judgementAnnotations(account, this.wordingOf(account.clusterId, language))),
        }
        // The state of the cluster when the page was sent would contradict its end.
        if (resolvedAtMs !== null && isTitled) delete annotations['situation']
        return { letter: { ...letter, annotations }, heard, resolvedAtMs, link }
      }
      // An incident is described as it stands now, so its end tells the outcome.
      const annotations = incidentAnnotations(incident, this.wordingOf(incident.clusterId, language))
      return {
        letter: { ...letter, annotations },
        heard,
        resolvedAtMs: resolvedAtMs === null ? null : (incident.untilMs ?? resolvedAtMs),
        link: this.linkTo(incident.clusterId, incident.id),
      }
    }
    const notifications = outgoing.map((each) =>
      this.endsUnobserved(each) ? asUnobserved(describe(each), language, isTitled) : describe(each),
    )
    const to = outgoing[0]?.to
    const attempt = { ...this.ports, target: { ...target, ...(to && { to }) }, language, notifications }
    return intercept('receiver', attempt, () => deliver(attempt, stop))
  }

  private linkTo(clusterId: string, incidentId?: string): string | null {
    const base = this.server.url ?? this.server.address
    if (base === undefined) return null
    const query = incidentId === undefined ? '' : `?incident=${encodeURIComponent(incidentId)}`
    const route = this.ports.cluster(clusterId) ? `#/clusters/${encodeURIComponent(clusterId)}/alerts${query}` : ''
    return new URL(base.replace(/\/*$/, '/') + route).href
  }
}
