import type { ConnectionErrorCode } from '#contract/engines'
import { truncate, type Failure } from '#core/base'

export interface ApiFailure extends Failure<ConnectionErrorCode> {
  /** The HTTP status, if the API server responded. */
  readonly status?: number
  /** The error of the socket, if it did not. */
  readonly cause?: NodeJS.ErrnoException
}

export type Attempt<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: ApiFailure }

const QUOTED_CHARACTERS_MAX = 300

/** Makes another program's text fit into a sentence. */
export const quote = (text: string): string =>
  truncate(text, QUOTED_CHARACTERS_MAX)
    .replace(/[\p{C}\s]+/gu, ' ')
    .trim()
    .replace(/\.$/, '')
