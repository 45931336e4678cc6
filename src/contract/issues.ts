/** Valibot's messages are strings, so the translations of one are kept beside its issue. */
import type { BaseIssue } from 'valibot'
import { english, type Text } from '#core/base'

const texts = new WeakMap<BaseIssue<unknown>, Text>()

/** The message of a schema or an action that a form may show. */
export const saying =
  (text: Text) =>
  (issue: BaseIssue<unknown>): string => {
    texts.set(issue, text)
    return english(text)
  }

export const issueText = (issue: BaseIssue<unknown>): Text => texts.get(issue) ?? issue.message
