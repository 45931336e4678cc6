import type { SystemNotice } from '../../../contract/system'

/** Older ones give way: a console that runs for months must not collect them without end. */
const NOTICES_MAX = 50

type Parameters = SystemNotice['sentence']['parameters']

export type Notices = ReturnType<typeof createNotices>

export function createNotices(nowMs: () => number, onChange: () => void) {
  let notices: readonly SystemNotice[] = []
  const replace = (next: readonly SystemNotice[]): void => {
    notices = next
    onChange()
  }
  return {
    list: (): readonly SystemNotice[] => notices,
    /** One and the same id replaces the earlier notice. */
    raise: (
      id: string,
      severity: SystemNotice['severity'],
      key: string,
      parameters: Parameters = {},
      dismissible = true,
    ): void => {
      const notice: SystemNotice = { id, atMs: nowMs(), severity, sentence: { key, parameters }, dismissible }
      replace([...notices.filter((each) => each.id !== id), notice].slice(-NOTICES_MAX))
    },
    /** The reason has gone. */
    withdraw: (id: string): void => {
      if (notices.some((each) => each.id === id)) replace(notices.filter((each) => each.id !== id))
    },
    /** By the user; false where there is none, or it may not be dismissed. */
    dismiss: (id: string): boolean => {
      const found = notices.find((each) => each.id === id)
      if (!found?.dismissible) return false
      replace(notices.filter((each) => each.id !== id))
      return true
    },
  }
}
