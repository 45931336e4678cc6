/** Shows incidents as notifications on the desktop and in the browsers. */
import type { Incident, IncidentNotification, incidentsContract } from '#contract/incidents'
import type { Settings } from '#contract/system'
import { escapeControls, ok, oneLine } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { createTopic } from '#wire/topic'
import type { ConsoleOptions } from '../options'
import { notificationText } from '../engines/messages'

export class Notifier {
  readonly handlers: Pick<Handlers<typeof incidentsContract>, 'incidents.notifications'> = {
    'incidents.notifications': (_input, sink) => ok(this.#browsers.subscribe((each) => sink.push(each))),
  }
  readonly #browsers = createTopic<IncidentNotification>()
  readonly #options: ConsoleOptions
  readonly #settings: () => Settings

  constructor(options: ConsoleOptions, settings: () => Settings) {
    this.#options = options
    this.#settings = settings
  }

  notify({ id, clusterId, untilMs }: Incident, messages: readonly LocalizedMessage[], name = clusterId): void {
    const { notifications, language } = this.#settings()
    if (!notifications) return
    const notification = {
      title: oneLine(name),
      body: escapeControls(notificationText(messages, language, this.#options.locale)),
      clusterId,
      incidentId: id,
      critical: untilMs === null,
    }
    this.#options.notify(notification)
    this.#browsers.publish(notification)
  }
}
