/**
 * The one place where the console reports on itself. A notice of severity warning or higher is a fault: it is logged
 * here, and becomes an alert, a metric and a line of `quorate status`.
 */
import { isDeepStrictEqual } from 'node:util'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import type { Log } from '#contract/ports'
import { isFault, type SystemNotice } from '#contract/system'
import type { Text } from '#core/base'
import { message, renderMessage } from '#core/observe'
import { createTopic } from '#wire/topic'

/** Bounds memory in a console that runs for months. */
const NOTICES_MAX = 5_000
const LISTED_MAX = 50
/** A fault whose parameters change is logged again at most this often. */
const LOG_INTERVAL_MS = 60_000

/**
 * Whether the user can dismiss a notice. True for something that has happened, and false for a condition, which its
 * source withdraws. `hides`: a condition whose notice can be hidden while its alert goes on.
 */
export type Dismissible = boolean | 'hides'

interface Held {
  readonly notice: SystemNotice
  readonly dismissible: Dismissible
  readonly loggedAtMs: number
  isHidden?: true
}

export type Notices = ReturnType<typeof createNotices>

export function createNotices(nowMs: () => number, onChange: () => void, log?: Log) {
  const held = new Map<string, Held>()
  const changes = createTopic<void>()
  changes.subscribe(onChange)
  return {
    /** The newest, for display. A critical one is left out last. */
    list: (): readonly SystemNotice[] => {
      const shown = [...held.values()].flatMap(({ notice, isHidden }) => (isHidden ? [] : [notice]))
      if (shown.length > LISTED_MAX)
        shown.sort((one, other) => Number(one.severity === 'critical') - Number(other.severity === 'critical'))
      return shown.slice(-LISTED_MAX)
    },
    /** All faults, oldest first. */
    faults: (): readonly SystemNotice[] => [...held.values()].map(({ notice }) => notice).filter(isFault),
    subscribe: (listener: () => void): (() => void) => changes.subscribe(listener),
    /** Raises a notice, or updates the one with the same ID. */
    raise: (
      id: string,
      severity: SystemNotice['severity'],
      key: string,
      values: Readonly<Record<string, Text | number>> = {},
      dismissible: Dismissible = true,
    ): void => {
      const [before, sentence] = [held.get(id), message(key, values)]
      const notice = {
        id,
        atMs: before?.notice.atMs ?? nowMs(),
        severity,
        sentence,
        dismissible: dismissible !== false,
      }
      if (isDeepStrictEqual(before?.notice, notice)) return
      const isLogged =
        before?.notice.severity === severity &&
        before.notice.sentence.key === key &&
        performance.now() - before.loggedAtMs < LOG_INTERVAL_MS
      if (!isLogged && isFault(notice))
        log?.[severity === 'critical' ? 'error' : 'warn'](renderMessage(sentence, CONSOLE_MESSAGES))
      held.set(id, { notice, dismissible, loggedAtMs: isLogged ? before.loggedAtMs : performance.now() })
      if (held.size > NOTICES_MAX)
        held.delete([...held.values()].find((each) => each.dismissible === true)?.notice.id ?? id)
      changes.publish()
    },
    /** Removes a notice whose cause was seen to clear. */
    withdraw: (id: string): void => {
      const notice = held.get(id)?.notice
      if (notice === undefined) return
      held.delete(id)
      if (isFault(notice)) log?.info(`Cleared: ${renderMessage(notice.sentence, CONSOLE_MESSAGES)}`)
      changes.publish()
    },
    /** Dismisses a notice for the user. Returns false if it does not exist or is not dismissible. */
    dismiss: (id: string): boolean => {
      const found = held.get(id)
      if (!found?.dismissible || found.isHidden) return false
      if (found.dismissible === 'hides') found.isHidden = true
      else held.delete(id)
      changes.publish()
      return true
    },
  }
}
