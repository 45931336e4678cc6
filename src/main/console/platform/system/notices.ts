import type { SystemNotice } from '../../../../contract/system'

/** The oldest notices are evicted, to bound memory in a console that runs for months. */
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
    /** Raises a notice, replacing any earlier one with the same ID. */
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
    /** Removes a notice whose cause has cleared. */
    withdraw: (id: string): void => {
      if (notices.some((each) => each.id === id)) replace(notices.filter((each) => each.id !== id))
    },
    /** Dismisses a notice for the user. Returns false if it does not exist or is not dismissible. */
    dismiss: (id: string): boolean => {
      const found = notices.find((each) => each.id === id)
      if (!found?.dismissible) return false
      replace(notices.filter((each) => each.id !== id))
      return true
    },
  }
}
