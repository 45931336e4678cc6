/** A write that waits for the active node's own disk is not in its log yet. Only the requests in flight show it. */
import * as v from 'valibot'
import type { WaitingWrites } from '#core/observation'
import { tryParseBody, type Api } from '../hashicorp/api'

const PATH = 'sys/in-flight-req'
/** The grant is optional, and each refusal is an entry in the audit log. */
const INTERVAL_MS = { granted: 5_000, refused: 3_600_000 } as const
const WAITING_AFTER_MS = 3_000
const WRITE_METHODS = ['PUT', 'POST', 'PATCH', 'DELETE']

/** Paths are left out, because some contain secrets. */
const requestsSchema = v.record(
  v.string(),
  v.object({ start_time: v.optional(v.string(), ''), request_method: v.optional(v.string(), '') }),
)

/** Returns a function for each poll of the active node. It asks only while the applied index stands still. */
export function createPendingWrites(api: Api): (applied: bigint) => Promise<readonly WaitingWrites[]> {
  let [dueAtMs, agesMs] = [-Infinity, [] as number[]]
  let before: bigint | undefined
  return async (applied) => {
    if (applied !== (before ?? applied)) agesMs = []
    else if (performance.now() >= dueAtMs) {
      const response = await api.tryGet(PATH)
      dueAtMs = performance.now() + INTERVAL_MS[[403, 404].includes(response?.status ?? 0) ? 'refused' : 'granted']
      agesMs = Object.values(tryParseBody(requestsSchema, response) ?? {})
        .filter(({ request_method }) => WRITE_METHODS.includes(request_method))
        .map(({ start_time }) => Number(response?.dateMs) - Date.parse(start_time))
        .filter((ageMs) => ageMs >= WAITING_AFTER_MS)
        .sort((one, other) => other - one)
    }
    before = applied
    const [oldestMs] = agesMs
    // They may wait for another system, such as LDAP or a database.
    return oldestMs === undefined
      ? []
      : [{ on: 'commit', count: agesMs.length, oldestMs, isUncertain: true, reason: { subject: PATH } }]
  }
}
