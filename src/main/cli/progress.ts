/** A progress line on a terminal, overwritten by each update. It is omitted for pipes and JSON output. */
import type { Output } from '../terminal/output'
import { processTerminal } from '../terminal/prompts'

export interface ProgressTerminal {
  /** For the lines that stay. */
  readonly write: Pick<Output, 'err'>
  /** Whether standard error is a TTY. */
  readonly isTerminal: boolean
}

const SHOW_EVERY_MS = 200

export function createProgressReporter({ isTerminal }: ProgressTerminal, isJson: boolean): (text: string) => void {
  if (!isTerminal || isJson) return () => undefined
  let last = -Infinity
  return (text) => {
    const now = performance.now()
    if (now - last < SHOW_EVERY_MS) return
    last = now
    processTerminal().showStatus(text)
  }
}

export function clearProgress({ isTerminal }: ProgressTerminal, isJson: boolean): void {
  if (isTerminal && !isJson) processTerminal().showStatus(null)
}
