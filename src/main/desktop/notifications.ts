/**
 * Notifications of the system, raised by the console service. A click shows the cluster or the incident they are about.
 */
import { Notification } from 'electron'
import type { ToHost } from '../../contract/host'

export type Notice = Extract<ToHost, { kind: 'notify' }>

const SHOWN_MAX = 16
// A notification that is collected as garbage no longer reports its click.
const shown: Notification[] = []

/** `onFailed`: the system refused it, as macOS does for an unsigned app. */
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
