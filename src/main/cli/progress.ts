/** A progress line on a terminal, overwritten by each update. It is omitted for pipes and JSON output. */
export interface ProgressTerminal {
  readonly write: { readonly err: (text: string) => void }
  /** Whether standard error is a TTY. */
  readonly isTerminal: boolean
}

const SHOW_EVERY_MS = 200
const CLEAR_LINE = '\r\x1b[K'

export function createProgressReporter(
  { isTerminal, write }: ProgressTerminal,
  isJson: boolean,
): (text: string) => void {
  if (!isTerminal || isJson) return () => undefined
  let last = -Infinity
  return (text) => {
    const now = performance.now()
    if (now - last < SHOW_EVERY_MS) return
    last = now
    write.err(`${CLEAR_LINE}${text}`)
  }
}

export function clearProgress({ isTerminal, write }: ProgressTerminal, isJson: boolean): void {
  if (isTerminal && !isJson) write.err(CLEAR_LINE)
}
