/** A short notification about a completed action. */
export interface ToastMessage {
  readonly id: number
  readonly severity: 'info' | 'warning' | 'critical'
  readonly title: string
  readonly text?: string
  /** Details in English, regardless of the window's language. */
  readonly detail?: string
}
