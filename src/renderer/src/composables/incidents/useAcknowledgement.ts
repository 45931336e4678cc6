import type { AlertState } from '#contract/health'
import { ok, type Result } from '#core/base'
import { tr } from '../../ui/i18n'
import { useConsole } from '../connection/console'
import { useAccess } from '../system/access'
import { useTime } from '../time/time'
import { useToasts } from '../toasts/toasts'

/** Acknowledges those of some alerts that fire, that nobody has acknowledged, and that this user may. */
export function useAcknowledgement() {
  const [client, access, time, toasts] = [useConsole(), useAccess(), useTime(), useToasts()]
  const isWaiting = ({ phase, acknowledged, clusterId }: AlertState): boolean =>
    time.isLive && phase === 'firing' && acknowledged === null && access.can('operate', clusterId)

  async function send(alerts: readonly AlertState[], note: string): Promise<Result<null>> {
    for (const { id } of alerts.filter(isWaiting)) {
      const result = await client.call('health.acknowledge', { alertId: id, note })
      if (!result.ok) return result
    }
    return ok(null)
  }
  /** Without a note. A failure shows as a toast. */
  async function sendNow(alerts: readonly AlertState[]): Promise<void> {
    const result = await send(alerts, '')
    if (!result.ok) toasts.fail(tr`Could not acknowledge the incident`, result.error)
  }
  return { isPossible: (alerts: readonly AlertState[]): boolean => alerts.some(isWaiting), send, sendNow }
}
