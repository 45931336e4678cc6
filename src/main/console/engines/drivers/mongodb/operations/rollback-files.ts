/** A former primary rolls back by itself, and writes the documents that it undoes to files. */
import type { FoundWrites } from '../../../../../../contract/lost-writes'
import { shellQuote } from '../../../../../ssh/shell'
import type { Rejoin } from '../../../../operations/repair/hook'
import { directoryOf, fieldsOf, readHost } from '../../../../operations/repair/host'
import { addressOf } from '../../../../operations/repair/own-commands'
import { observationOf } from '../../../../operations/restart/readiness'
import type { Context } from '../../../../operations/verb'
import { waitUntil } from '../../../../platform/time/wait'
import { CatchUp } from '../../../../../../core/observe'

const CATCHING_UP = { timeoutMs: 5_000, intervalMs: 500 }
/** For the host's clock, and for a promotion that the console saw late. */
const MARGIN_SECONDS = 60

/** Throws until the member has caught up: its rollback comes before that. */
export async function findRollbackFiles(context: Context<unknown>, repair: Rejoin): Promise<FoundWrites> {
  const [{ cluster, member, leader }, progress] = [repair, new CatchUp(repair.member.id)]
  const target = { ...repair, directory: directoryOf(repair), proof: '' }
  const isBack =
    observationOf(cluster.moment, member.id)?.reachability === 'ok' &&
    (await waitUntil(async () => progress.isComplete(await context.observe()), CATCHING_UP))
  const since = Math.max(0, Math.floor((cluster.promotedAtMs?.[leader.id] ?? 0) / 1_000) - MARGIN_SECONDS)
  const script = `has_address ${shellQuote(addressOf(cluster, member.id).host)} && [ -e "$dir/WiredTiger" ] || fail "$dir is not its data directory."
[ -z "$(find "$dir/rollback" -name '*.bson' -newermt @${since} -print -quit)" ] || echo "path=$dir/rollback"`
  const { path } = fieldsOf(await readHost(context, target, script))
  if (path !== undefined) return { state: 'saved', count: null, unit: 'transactions', path }
  if (isBack) return { state: 'none', count: 0, unit: 'transactions' }
  throw new Error(`${member.name} has not rolled back yet`)
}
