/** Handlers of contract/system.ts. */
import { fail, ok, t } from '#core/base'
import type { systemContract, SystemStatus } from '#contract/system'
import type { Handlers } from '#wire/handlers'
import { measureHandshakes } from '../handshakes'
import type { Notices, SettingsStore } from '.'
import type { Topic } from '#wire/topic'

export interface SystemHandlersOptions {
  readonly notices: Notices
  readonly settings: SettingsStore
  readonly statuses: Topic<SystemStatus>
  readonly status: () => SystemStatus
}

/** The status is also sent periodically, because the history file grows without a change event. */
const STATUS_INTERVAL_MS = 30_000

export function systemHandlers({
  notices,
  settings,
  statuses,
  status,
}: SystemHandlersOptions): Handlers<typeof systemContract> {
  return {
    'system.handshakes': async () => ok(await measureHandshakes()),
    'system.status': () => ok(status()),
    'system.dismiss': ({ noticeId }) =>
      notices.dismiss(noticeId) ? ok(null) : fail('not-found', t`There is no such notice to dismiss.`),
    'system.settings': () => ok(settings.get()),
    'system.setSettings': (change) => settings.change(change),
    'system.watch': (_input, sink) => {
      sink.push(status())
      const timer = setInterval(() => sink.push(status()), STATUS_INTERVAL_MS).unref()
      const unsubscribe = statuses.subscribe((each) => sink.push(each))
      return ok(() => {
        clearInterval(timer)
        unsubscribe()
      })
    },
  }
}
