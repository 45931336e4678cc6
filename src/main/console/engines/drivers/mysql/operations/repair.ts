/** MySQL's side of a repair. */
import { t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { fieldsOf, readHost } from '#console/operations/repair/host'
import { OperationError } from '#console/operations/verb'
import { needsBootstrap } from '../../mysql-family/operations/bootstrap'
import { whyStartsAlone } from '../../mysql-family/operations/bootstrap-option'
import { addressProof } from '../../mysql-family/operations/installation'
import type { GtidRange, RepairDialect } from '../../mysql-family/operations/repair-dialect'
import { readColumn } from '../../mysql-family/operations/state'
import { parseGtidSet, positionOf } from '../gtid'
import { MYSQL_REPLICATION } from './dialect'
import { insideGroup, joinGroup, wasGroup } from './group-join'
import { isGroup } from './group-switchover'
import { optionGroups } from './persistence'
import { readState } from './state'

/** A promotion persists OFF. */
const FENCE_PERSISTED = String.raw`file=$dir/mysqld-auto.cnf
overrides() { [ -e "$file" ] && tr -d ' \n\t' <"$file" | grep -oE '"(super_)?read_only":[{][^,]*' | grep -qviE '"Value":"(ON|1)"'; }
if overrides; then
  sed -E 's/("(super_)?read_only" *: *[{] *"Value" *: *")[^"]*/\1ON/g' "$file" >"$dir/.quorate-persisted"
  sync "$dir/.quorate-persisted"; mv "$dir/.quorate-persisted" "$file"; sync "$dir"
fi
! overrides || fail "Remove read_only and super_read_only from $file."`

const READ_UUID = `echo "uuid=$(sed -n 's/^server-uuid=//p' "$dir/auto.cnf" 2>/dev/null)"`

const rangesOf = (set: string): GtidRange[] =>
  [...parseGtidSet(set)].flatMap(([source, intervals]) =>
    intervals.map(([first, last]): GtidRange => [source, Number(first), Number(last)]),
  )

const formatRanges = (ranges: readonly GtidRange[]): string =>
  ranges.map(([source, first, last]) => `${source}:${first}-${last}`).join()

export const MYSQL_REPAIR: RepairDialect = {
  replication: MYSQL_REPLICATION,
  programs: { server: 'mysqld', client: 'mysql', decoder: 'mysqlbinlog' },
  optionGroups,
  idVariable: 'server_uuid',
  readStoredId: async (context, target) => fieldsOf(await readHost(context, target, READ_UUID))['uuid']?.toLowerCase(),
  proof: (repair, options) => `if [ -n "$(entries "$dir" -print -quit)" ]; then
  grep -qixF ${shellQuote(`server-uuid=${repair.member.id}`)} "$dir/auto.cnf" || fail "$dir/auto.cnf does not have its UUID."
else ${addressProof(repair, options)}; fi`,
  fence: { super_read_only: true, group_replication_bootstrap_group: false },
  fencePersisted: FENCE_PERSISTED,
  async readHeld(context, member) {
    const { server, executed } = await readState(context, member)
    if (server.gtid_mode === 'ON') return rangesOf(executed)
    throw new OperationError({
      message: t`${member.name} has no GTIDs, so histories cannot be compared.`,
      advice: t`Set gtid_mode=ON on all members, or restore a backup by hand.`,
    })
  },
  readPurged: async (context, { id }) =>
    (await readColumn(context.control(id), 'SELECT @@gtid_purged')).flatMap(rangesOf),
  positionOf: (ranges) => positionOf(parseGtidSet(formatRanges(ranges))),
  logsUpdates: true,
  exclude: (held) => [`--exclude-gtids=${formatRanges(held)}`],
  whyNoRejoin: (cluster) => (wasGroup(cluster) && insideGroup(cluster).length === 0 ? needsBootstrap(cluster) : null),
  whyNoGroupStart(repair, options) {
    const { cluster } = repair
    const startsAlone = whyStartsAlone(repair, options)
    if (startsAlone !== null) return startsAlone
    if (!wasGroup(cluster)) return undefined
    return insideGroup(cluster).length === 0 ? needsBootstrap(cluster) : null
  },
  join: (cluster, member) => (isGroup(cluster) ? joinGroup(member) : undefined),
}
