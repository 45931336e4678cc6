/** The open transactions that a step-down would abort. */
import * as v from 'valibot'
import { t, type Translations } from '#core/base'
import { formatDuration } from '#core/observe'
import { OperationError } from '#console/operations/verb'
import type { MongoControl } from './control'

const AGE = 'transaction.timeOpenMicros'
const LONG_MICROS = 1_000_000
const LISTED_MAX = 5
const LIST = {
  aggregate: 1,
  pipeline: [
    { $currentOp: { allUsers: true, idleSessions: true } },
    { $match: { [AGE]: { $gte: LONG_MICROS } } },
    { $sort: { [AGE]: -1 } },
    { $limit: LISTED_MAX },
    { $project: { client: 1, micros: `$${AGE}` } },
  ],
  cursor: {},
  maxTimeMS: 2_000,
}
const COUNT = { serverStatus: 1, wiredTiger: 0, tcmalloc: 0, locks: 0, metrics: 0, maxTimeMS: 2_000 }

const transactionSchema = v.object({
  client: v.fallback(v.pipe(v.string(), v.regex(/^[\w.:[\]-]{1,100}$/)), '?'),
  micros: v.number(),
})
const listSchema = v.object({ cursor: v.object({ firstBatch: v.array(transactionSchema) }) })
const countSchema = v.object({ transactions: v.object({ currentOpen: v.number() }) })

/** The oldest long ones; the number of all, without the action `inprog`; null if neither was read. */
export type OpenTransactions = readonly v.InferOutput<typeof transactionSchema>[] | number | null

export const readTransactions = (control: MongoControl): Promise<OpenTransactions> =>
  control
    .send(LIST)
    .then(
      (reply) => v.parse(listSchema, reply).cursor.firstBatch.slice(0, LISTED_MAX),
      async (error: unknown) =>
        error instanceof OperationError
          ? v.parse(countSchema, await control.read(COUNT)).transactions.currentOpen
          : null,
    )
    .catch(() => null)

export function transactionWarning(primary: string, open: OpenTransactions): Translations | null {
  if (open === null) return t`The open transactions on ${primary} could not be read. Any that exist will be aborted.`
  if (open === 0) return null
  if (typeof open === 'number')
    return t`Open transactions on ${primary} will be aborted. It currently has ${open}. To see their age, grant the inprog action to the login for changes.`
  const list = open.map(({ client, micros }) => `${client} (${formatDuration(micros / 1_000)})`).join(', ')
  return list === '' ? null : t`Open transactions on ${primary} will be aborted. The oldest are from ${list}.`
}
