/** Shows incidents as notifications on the desktop and in the browsers. */
import type { incidentsContract } from '#contract/incident-calls'
import { audiblePart, newsOf, UPDATE_MS } from '#contract/incident-groups'
import { accountsOf, affectedClusterIds, type Incident, type IncidentNotification } from '#contract/incidents'
import { notificationMessages } from '#contract/judgement-fields'
import type { Settings } from '#contract/system'
import { escapeControls, ok, oneLine, type Result } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { createTopic } from '#wire/topic'
import { notificationText } from '../engines/messages'
import type { ConsoleOptions } from '../options'

interface NotifierPorts {
  readonly options: Pick<ConsoleOptions, 'locale' | 'notify'>
  readonly settings: () => Pick<Settings, 'notifications' | 'language'>
  readonly nameOf: (clusterId: string) => string
  readonly find: (incidentId: string) => Result<Incident>
}

export class Notifier {
  readonly handlers: Pick<Handlers<typeof incidentsContract>, 'incidents.notifications'> = {
    'incidents.notifications': (_input, sink) => ok(this.#browsers.subscribe((each) => sink.push(each))),
  }
  readonly #browsers = createTopic<IncidentNotification>()
  readonly #ports: NotifierPorts
  /** By the id of an open account: its news at the last notification that covered it. */
  readonly #told = new Map<string, readonly string[]>()
  /** The incidents whose update is scheduled. */
  readonly #updatedIds = new Set<string>()

  constructor(ports: NotifierPorts) {
    this.#ports = ports
  }

  /** An incident that spans clusters is notified once, for its first account that needs attention. */
  onAccount(account: Incident, messages: readonly LocalizedMessage[]): void {
    const whole = this.#find(account.id)
    if (!whole?.accounts) this.#tell(account, messages)
    else if (this.#wasTold(whole)) return
    else if (account.untilMs === null) this.#tell(whole)
    // An earlier console has notified of it, so its end is due.
    else for (const each of whole.accounts) this.#told.set(each.id, newsOf(each))
  }

  /** Sends the updates and the end of an incident that spans clusters. */
  onIncident(whole: Incident): void {
    const { id, accounts, untilMs } = whole
    if (!accounts || !this.#wasTold(whole)) return
    if (untilMs !== null) return this.#tell(whole)
    if (this.#updatedIds.has(id) || !accountsOf(audiblePart(whole) ?? whole).some(this.#hasNews)) return
    this.#updatedIds.add(id)
    setTimeout(() => {
      this.#updatedIds.delete(id)
      const latest = this.#find(id)
      if (latest?.untilMs === null) this.#tell(latest)
    }, UPDATE_MS).unref()
  }

  /** `name` is that of its cluster. `parts` are the accounts of which a reader is notified who sees only some. */
  notify(incident: Incident, messages: readonly LocalizedMessage[], name: string, parts = incident.accounts): void {
    const { options, settings } = this.#ports
    const { notifications, language } = settings()
    if (!notifications) return
    const worded = ({ id, clusterId }: Incident, title: string, texts: readonly LocalizedMessage[]) => ({
      title: oneLine(title),
      body: escapeControls(notificationText(texts, language, options.locale)),
      clusterId,
      incidentId: id,
      critical: incident.untilMs === null,
    })
    const names = new Set(incident.accounts?.map(({ clusterName }) => clusterName) ?? [name])
    const notification = worded(incident, [...names].join(', '), messages)
    options.notify(notification)
    const alone = (parts ?? []).map((each) => worded(each, each.clusterName, notificationMessages(each)))
    const clusterIds = affectedClusterIds(incident)
    this.#browsers.publish(clusterIds.length > 1 ? { ...notification, spanning: { clusterIds, alone } } : notification)
  }

  #find(id: string): Incident | undefined {
    const found = this.#ports.find(id)
    return found.ok ? found.value : undefined
  }

  #wasTold(incident: Incident): boolean {
    return accountsOf(incident).some(({ id }) => this.#told.has(id))
  }

  readonly #hasNews = (account: Incident): boolean =>
    newsOf(account).some((each) => !this.#told.get(account.id)?.includes(each))

  #tell(whole: Incident, messages?: readonly LocalizedMessage[]): void {
    const incident = audiblePart(whole) ?? whole
    const isOpen = whole.untilMs === null
    const parts = incident.accounts?.filter(
      (each) => each.need === 'needs-you' && (!isOpen || !this.#told.has(each.id) || this.#hasNews(each)),
    )
    for (const account of accountsOf(whole))
      if (isOpen) this.#told.set(account.id, newsOf(account))
      else this.#told.delete(account.id)
    this.notify(incident, messages ?? notificationMessages(incident), this.#ports.nameOf(incident.clusterId), parts)
  }
}
