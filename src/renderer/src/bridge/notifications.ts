/** Shows incident notifications in a browser. The desktop app shows its own, even while no window is open. */
import type { ConsoleClient } from '#wire/client'

export function notifyInBrowser(
  client: Pick<ConsoleClient, 'open'>,
  onPress: (clusterId: string, incidentId: string) => void,
): void {
  if (typeof Notification === 'undefined') return
  client.open('incidents.notifications', {}, ({ title, body, clusterId, incidentId, critical }) => {
    if (Notification.permission !== 'granted') return
    // All tabs use the same tag, so the browser shows one notification.
    const notification = new Notification(title, { body, tag: `${incidentId} ${critical}` })
    notification.addEventListener('click', () => {
      window.focus()
      notification.close()
      onPress(clusterId, incidentId)
    })
  })
}
