/** The log of a server. Warnings and errors go to standard error, and the rest to standard output. */
import type { Log } from '#contract/ports'
import type { Output } from '../terminal/output'

export const LOG_FORMATS = ['text', 'json'] as const
export type LogFormat = (typeof LOG_FORMATS)[number]

export function createLog(format: LogFormat, { out, err }: Output): Log {
  const line = (level: keyof Log, message: string): string =>
    `${format === 'json' ? JSON.stringify({ time: new Date().toISOString(), level, message }) : message}\n`
  return {
    info: (message) => out(line('info', message)),
    warn: (message) => err(line('warn', message)),
    error: (message) => err(line('error', message)),
  }
}
