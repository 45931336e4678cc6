/** Watches a new replica's first copy. One that cannot load it asks for another each second. */
import type { Explanation } from '#contract/plans'
import { joined, t, TextError } from '#core/base'
import type { Join } from '#console/operations/add/hook'
import { logLines, quotingLog } from '#console/operations/add/log'
import type { Target } from '#console/operations/repair/hook'
import { reportCopied } from '#console/operations/repair/job'
import { waitUntil } from '#console/platform/time/wait'
import { numericField } from '../../fields'
import { isMasterLinkUp } from '../../info'
import { follows } from '../aftermath'
import { offsetOf } from '../candidate'
import type { RedisContext } from '../control'
import { isAdmitted } from './steps'

const CATCHING_UP = { timeoutMs: 2_000, intervalMs: 100 }
const FULL_SYNCS = 'full-syncs'
const COPIES_MAX = 4
/** What precedes these lines belongs to an earlier attempt to add the server. */
const BEGINNING = /REPLICAOF .* enabled|is starting/
const CANNOT_LOAD =
  /Can't handle RDB format|Wrong signature trying|synchronization DB from disk|Failed trying to rename the temp DB|Opening the temp file needed|writing to the DB dump file/
const WARNING = /^\d+:[SM] .* # /

export async function hasCaughtUp(context: RedisContext, join: Join): Promise<boolean> {
  const { member, leader } = join
  const goal = await context.control(leader.id).info()
  return waitUntil(async () => {
    const own = await context.control(member.id).info()
    if (follows(own, goal)) return offsetOf(own) >= offsetOf(goal)
    reportCopied(context, numericField(own, 'master_sync_read_bytes'), numericField(own, 'master_sync_total_bytes'))
    if (!isMasterLinkUp(own) && (await isAdmitted(context, join))) return false
    throw new TextError(t`${member.name} is receiving no copy from ${leader.name}.`)
  }, CATCHING_UP)
}

async function warningsOf(context: RedisContext, target: Target): Promise<string[]> {
  const file = await context.control(target.member.id).setting('logfile')
  const lines = await logLines(context, target, file || undefined)
  return lines.slice(lines.findLastIndex((line) => BEGINNING.test(line)) + 1).filter((line) => WARNING.test(line))
}

/** Without a log, only the primary's count of copies shows it. */
export async function whyFutile(context: RedisContext, join: Join, target: Target): Promise<Explanation | null> {
  const { member, leader } = join
  const syncs = numericField(await context.control(leader.id).info(), 'sync_full', 0)
  if (!context.recall(FULL_SYNCS)) context.remember(FULL_SYNCS, String(syncs))
  const warnings = await warningsOf(context, target).catch(() => [])
  const failure = warnings.find((line) => CANNOT_LOAD.test(line))
  if (failure === undefined && syncs - Number(context.recall(FULL_SYNCS)) <= COPIES_MAX) return null
  context.remember(FULL_SYNCS, '')
  if (failure !== undefined)
    return { message: joined(t`${member.name} cannot load the copy of ${leader.name}.`, quotingLog(failure)) }
  return {
    message: joined(
      t`${leader.name} starts its copy again and again, and ${member.name} has not caught up.`,
      quotingLog(warnings.at(-1)),
    ),
    advice: t`Read the logs of both. If ${leader.name} drops the link, raise its client-output-buffer-limit and repl-timeout.`,
  }
}
