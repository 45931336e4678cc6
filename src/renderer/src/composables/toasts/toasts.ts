import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { Failure } from '#core/base'

export interface Toast {
  readonly id: number
  readonly severity: 'info' | 'warning' | 'critical'
  readonly title: string
  readonly text?: string
  /** Formatted in the window's language when shown. */
  readonly failure?: Failure
  /** Deduplication key: only the latest toast for a subject is shown. */
  readonly subject?: string | undefined
}
const TOASTS_MAX = 4
/** Toasts do not expire while the window is unfocused. Only failures are worth retaining that long. */
const INFO_SHOWN_MS_MAX = 12_000

/** Short notifications about completed actions. */
export const useToasts = defineStore('toasts', () => {
  const messages = shallowRef<readonly Toast[]>([])
  let nextId = 1
  function add(toast: Omit<Toast, 'id'>): void {
    const id = nextId++
    if (toast.subject !== undefined) withdraw(toast.subject)
    messages.value = [...messages.value, { ...toast, id }].slice(-TOASTS_MAX)
    if (toast.severity === 'info') setTimeout(() => remove(id), INFO_SHOWN_MS_MAX)
  }
  const show = (title: string, text?: string, severity: Toast['severity'] = 'info'): void =>
    add(text === undefined ? { severity, title } : { severity, title, text })
  const fail = (title: string, failure: Failure, subject = title): void =>
    add({ severity: 'critical', title, failure, subject })
  const update = (subject: string, title: string): void => add({ severity: 'info', title, subject })
  /** Removes the toast for a subject that no longer applies. */
  const withdraw = (subject: string): void =>
    void (messages.value = messages.value.filter((toast) => toast.subject !== subject))
  const remove = (id: number): void => void (messages.value = messages.value.filter((toast) => toast.id !== id))
  return { messages, show, fail, update, withdraw, remove }
})
