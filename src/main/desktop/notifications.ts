/** System notifications, raised by the console service. A click shows the related cluster or incident. */
import { Notification } from 'electron'
import type { ToHost } from '#contract/host'

export type Notice = Extract<ToHost, { kind: 'notify' }>

const SHOWN_MAX = 16
// Retains references, because a garbage-collected notification no longer reports clicks.
const shown: Notification[] = []

/** Shows a notification. `onFailed` is called if the system rejects it, as macOS does for an unsigned app. */
export function notify(notice: Notice, onClick: () => void, onFailed: (error: string) => void): void {
  if (!Notification.isSupported()) return
  const notification = new Notification({
    title: notice.title,
    body: notice.body,
    urgency: notice.critical ? 'critical' : 'normal',
  })
  notification.on('click', onClick)
  notification.on('failed', (_event, error) => onFailed(error))
  shown.push(notification)
  if (shown.length > SHOWN_MAX) shown.shift()
  notification.show()
}
