/** Interprets HEALTHZ, which alone shows a stream that has stopped after a write error. Pure. */
import type { Healthz } from './responses'

const WRITE_ERROR = /write error: (.*)/
/** Elections, lag and a disabled JetStream. JSZ shows them in detail, and they have rules of their own. */
const SHOWN_BY_JSZ = /meta leader|still recovering|catching up|node unhealthy|is not current$|not enabled/

export interface Health {
  /** By `healthKey`. */
  readonly writeErrors: ReadonlyMap<string, string>
  /** The first of any other errors. */
  readonly error: string | null
}

export const healthKey = (accountId: string, stream: string, consumer = ''): string =>
  `${accountId} ${stream} ${consumer}`

export function healthOf({ error, errors }: Healthz): Health {
  const [writeErrors, others] = [new Map<string, string>(), [error]]
  for (const { account, stream, consumer, error: text } of errors) {
    const cause = stream === '' ? undefined : WRITE_ERROR.exec(text)?.[1]
    if (cause === undefined) others.push(text)
    else writeErrors.set(healthKey(account, stream, consumer), cause)
  }
  return { writeErrors, error: others.sort().find((each) => each !== '' && !SHOWN_BY_JSZ.test(each)) ?? null }
}
