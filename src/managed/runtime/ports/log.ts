/** A node's diagnostic logger, not the replicated log. */
export interface Log {
  info(text: string): void
  warn(text: string): void
  error(text: string): void
}
