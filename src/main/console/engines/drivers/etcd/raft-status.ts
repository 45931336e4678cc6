/**
 * Parses each follower's match index from the leader's /debug/vars ("raft.status", an expvar on the client port:
 * etcdhttp/debug.go). It is not part of the official API, so its absence is normal and leaves the lag unknown.
 */
import * as v from 'valibot'

const index = v.pipe(
  v.string(),
  v.regex(/^\d{1,20}$/),
  v.transform((text) => BigInt(text)),
)
const id = v.pipe(v.string(), v.regex(/^[0-9a-f]{1,16}$/))
/** Before 3.4 it is `ProgressStateReplicate`. */
const state = v.pipe(
  v.string(),
  v.transform((text) => text.replace(/^Progress/, '')),
)
const raftStatusSchema = v.object({
  id: v.optional(id),
  lead: v.optional(id),
  /** The target of a leadership transfer; '0' if there is none. */
  leadtransferee: v.optional(id),
  raftState: v.string(),
  term: index,
  progress: v.optional(v.record(v.string(), v.object({ match: index, next: index, state })), {}),
})
export type RaftStatus = v.InferOutput<typeof raftStatusSchema>

/** Bare JSON numbers above 2^53 would be rounded: digits are quoted before parsing. */
export function parseDebugVars(text: string): RaftStatus | null {
  const at = text.indexOf('"raft.status":')
  if (at < 0) return null
  const start = text.indexOf('{', at)
  let depth = 0
  let end = -1
  for (let i = start; i >= 0 && i < text.length && end < 0; i += 1) {
    if (text[i] === '{') depth += 1
    else if (text[i] === '}') depth -= 1
    if (depth === 0) end = i + 1
  }
  if (end < 0) return null
  try {
    const quoted = text.slice(start, end).replace(/:\s*(\d+)(?=\s*[,}])/g, ':"$1"')
    const parsed = v.safeParse(raftStatusSchema, JSON.parse(quoted))
    return parsed.success ? parsed.output : null
  } catch {
    return null
  }
}
