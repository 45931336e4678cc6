/** A failure, formatted for display. */
import type { Failure } from '#core/base'

export interface FailureMessage {
  readonly text: string
  readonly hint: string
  /** Specifics such as ports, paths and endpoints; always in English. */
  readonly detail: string | null
  readonly action?: { readonly text: string; readonly run: () => void }
}

/** Matches numbers, paths, quotations and error names. A message without any adds nothing to its code. */
const DETAIL_PATTERN = /[\d/\\"“]|\b[A-Z]{4,}\b/

export function failureDetailOf({ message, hint }: Failure): string | null {
  const details = [message, hint ?? ''].filter((sentence) => DETAIL_PATTERN.test(sentence))
  return details.length === 0 ? null : details.join(' ')
}

/** Joins sentences with spaces, except after a Chinese full stop, which includes its own spacing. */
const joinSentences = (sentences: readonly string[]): string =>
  sentences.filter(Boolean).join(' ').replaceAll('。 ', '。')

/** Returns the message and hint in one line. */
export const failureText = ({ text, hint }: Pick<FailureMessage, 'text' | 'hint'>): string =>
  joinSentences([text, hint])

/** Returns the message, hint and detail in one line, for places that accept only plain text. */
export const failureTextWithDetail = ({ text, hint, detail }: FailureMessage): string =>
  joinSentences([text, hint, detail === null ? '' : `(${detail})`])
