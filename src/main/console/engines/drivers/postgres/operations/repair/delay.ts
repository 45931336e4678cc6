/** A standby with recovery_min_apply_delay holds WAL that it has not replayed, and streams only once it has. */
import * as v from 'valibot'
import { t, type Translations } from '#core/base'
import type { Rejoin, Target } from '#console/operations/repair/hook'
import { fieldsOf, readHost } from '#console/operations/repair/host'
import type { Context } from '#console/operations/verb'
import type { PostgresControl } from '../control'
import { walFunctions, type Examined } from './lost-wal'
import { hex, segmentOf } from './timelines'

export const DELAY = 'recovery_min_apply_delay'

const AWAITS_DELAY = `select to_json(count(*) > 0 and not exists (select from pg_stat_wal_receiver))::text
from pg_stat_activity
where wait_event = 'RecoveryApplyDelay'`

/** Resolves to the setting if the member is a standby whose files set a delay. The member may be down. */
export async function readDelay(context: Pick<Context<unknown>, 'shell'>, target: Target): Promise<string | undefined> {
  const script = `[ ! -e "$dir/standby.signal" ] || is_marked || setting ${DELAY}`
  return /^[1-9]/.test((await readHost(context, target, script)).trim()) ? DELAY : undefined
}

/** True if the standby has not connected yet because the WAL in its own directory is not due. */
export const awaitsDelay = (control: PostgresControl): Promise<boolean> => control.read(AWAITS_DELAY, v.boolean())

export const keepsDelay = ({ member: { name }, leader }: Rejoin): Translations =>
  t`${name} will keep its ${DELAY}, and will connect only once it has replayed the WAL that it holds. ${leader.name} must retain its WAL until then.`

/**
 * Resolves to the last WAL segment, without the timeline, of a standby that has not diverged. With a delay or a pause,
 * that is far beyond what it has replayed. A gap ends its WAL.
 */
export async function readLastSegment(
  context: Pick<Context<unknown>, 'shell'>,
  target: Target,
  examined: Examined | null,
): Promise<string | undefined> {
  if (examined === null || examined.wasPrimary || examined.hasDiverged) return undefined
  const { timeline, end, segmentBytes } = examined
  const first = segmentOf(end, segmentBytes)
  const script = `wal=$dir/pg_wal\n${walFunctions(examined, { timeline, at: end, isTwin: false })}
next=$(address ${hex(timeline)}${first}); last=
for f in $(segments ${hex(timeline)} ${first}); do
  [ "$(address "$f")" = "$next" ] || break
  last=\${f#????????}; next=$((next + ${segmentBytes}))
done
echo "last=$last"`
  return fieldsOf(await readHost(context, target, script))['last'] || undefined
}
