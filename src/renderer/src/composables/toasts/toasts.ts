import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { Failure } from '../../../../core/base'

export interface Toast {
  readonly id: number
  readonly severity: 'info' | 'warning' | 'critical'
  readonly title: string
  readonly text?: string
  /** Told in the language of the window when it is shown. */
  readonly failure?: Failure
  /** What it is about. Only the latest word on a subject is shown. */
  readonly subject?: string | undefined
}
const TOASTS_MAX = 4
/** A window without the focus holds its toasts. Only failures are worth that wait. */
const NEWS_SHOWN_MS_MAX = 12_000

/** Short messages about what was just done. */
export const useToasts = defineStore('toasts', () => {
  const messages = shallowRef<readonly Toast[]>([])
  let nextId = 1
  function add(toast: Omit<Toast, 'id'>): void {
    const id = nextId++
    if (toast.subject !== undefined) withdraw(toast.subject)
    messages.value = [...messages.value, { ...toast, id }].slice(-TOASTS_MAX)
    if (toast.severity === 'info') setTimeout(() => remove(id), NEWS_SHOWN_MS_MAX)
  }
  const show = (title: string, text?: string, severity: Toast['severity'] = 'info'): void =>
    add(text === undefined ? { severity, title } : { severity, title, text })
  const fail = (title: string, failure: Failure, subject = title): void =>
    add({ severity: 'critical', title, failure, subject })
  const update = (subject: string, title: string): void => add({ severity: 'info', title, subject })
  /** Takes back what is no longer true. */
  const withdraw = (subject: string): void =>
    void (messages.value = messages.value.filter((toast) => toast.subject !== subject))
  const remove = (id: number): void => void (messages.value = messages.value.filter((toast) => toast.id !== id))
  return { messages, show, fail, update, withdraw, remove }
})
