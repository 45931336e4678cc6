/**
 * A CLI command may be the first to find a corrupt file, and its output may go unread. It therefore saves the notice
 * for the next console.
 */
import * as v from 'valibot'
import { localizedSchema } from '#contract/texts'
import { parametersOf } from '#core/observe'
import type { OpenDocument } from '../data-directory'
import type { Notices } from '.'

const schema = v.array(
  v.object({
    key: v.string(),
    parameters: v.record(v.string(), v.union([v.string(), v.number()])),
    localized: localizedSchema,
  }),
)

/** Raises the notices that commands have saved. Returns the function to call at shutdown. */
export function restoreDeferredNotices(open: OpenDocument, notices: Notices, isCommand: boolean): () => void {
  const deferred = open('notices.json', schema, [])
  for (const each of deferred.get()) notices.raise(each.key, 'warning', each.key, parametersOf(each))
  if (!isCommand && deferred.get().length > 0) deferred.set([])
  return () => {
    const messages = notices
      .list()
      .map(({ sentence }) => sentence)
      .filter(({ key }) => key.includes('set-aside'))
    if (isCommand && messages.length > 0) deferred.set(messages)
  }
}
