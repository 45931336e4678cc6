/** A physical copy by `mariadb-backup`. It runs on the leader's host, and is prepared on the member's. */
import * as v from 'valibot'
import { t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { inPlaceOfServer } from '#console/operations/deployment'
import type { Repair, Target } from '#console/operations/repair/hook'
import { fieldsOf, readHost, runOnHost } from '#console/operations/repair/host'
import { addressOf } from '#console/operations/repair/address'
import { rateOf } from '#console/operations/repair/replace-data'
import { header, piped, proven } from '#console/operations/repair/shell'
import { sendsPassword } from '#console/operations/repair/steps'
import { OperationError } from '#console/operations/verb'
import { FIELDS } from '#console/engines/drivers/mysql-family/responses'
import type { SqlContext } from '#console/engines/drivers/mysql-family/operations/control'
import type { Address } from '#console/engines/drivers/mysql-family/operations/dialect'
import { isOn, seriesOf } from '#console/engines/drivers/mysql-family/operations/start-options'
import {
  memberIn,
  readInstallation,
  targetOf,
  type Installation,
} from '#console/engines/drivers/mysql-family/operations/installation'
import { queryColumn, respondsIn } from '#console/engines/drivers/mysql-family/operations/state'
import {
  FROM_BACKUP,
  tablesUnless,
  whyOtherFormat,
  type CopyMethod,
  type Rebuild,
} from '#console/engines/drivers/mysql-family/operations/copier/copier'
import {
  DISABLE_EVENTS,
  GIVE_WAY,
  INSTALL,
  ON_NEW_DATA,
  reachesLeader,
  secretsOf,
} from '#console/engines/drivers/mysql-family/operations/copier/shell'
import { miniature } from './miniature'
import { newCredentials, receive, send, socatAddress, WHOLE } from './stream'

export interface Backup {
  /** The leader's. */
  readonly installation: Installation
  /** Where the leader's host reaches the member's port. */
  readonly to: Address
  /** Of the leader's tablespaces and tables. */
  readonly bytes: number
}

const KEY_PLUGINS =
  "SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'ENCRYPTION' AND PLUGIN_STATUS = 'ACTIVE'"
const UNCOPIED_TABLES = tablesUnless(
  "ENGINE IN ('InnoDB', 'Aria', 'MyISAM', 'MRG_MyISAM', 'CSV', 'ARCHIVE', 'MEMORY', 'BLACKHOLE')",
)
const PROGRAM = 'backup=$(program mariadb-backup mariabackup)'

const lacking = (message: Translations): OperationError => new OperationError({ message })

const hasTools = (rebuild: Rebuild): string => `${PROGRAM}
for tool in "$backup" mbstream socat; do command -v "$tool" >/dev/null || fail "$tool is not installed."; done
"$backup" --no-defaults --version 2>&1 | grep -qF 'server '${shellQuote(`${seriesOf(rebuild.target.cluster, rebuild.leader)}.`)} ||
  fail "$backup does not run, or is not of the series of the leader."
socat -V | grep -q 'define WITH_OPENSSL' || fail 'socat has no TLS.'
${reachesLeader(rebuild)}`

function onLeader({ target: { cluster, request, stamp }, leader }: Rebuild): Repair {
  const service = cluster.services[leader.id]
  if (service !== undefined) return { cluster, request, stamp, service, member: leader, leader: null }
  throw lacking(t`No host commands are configured for ${leader.name}.`)
}

/** The leader's files must suit the member's options. Two servers' keys cannot be compared. */
async function assertSameFormat(context: SqlContext, rebuild: Rebuild): Promise<void> {
  const { target, installation, leader } = rebuild
  const { options } = installation
  const { name } = target.member
  const control = context.control(leader.id)
  const encrypts = Object.entries(options).some(([key, each]) => key.endsWith('encrypt_tables') && isOn(each) !== false)
  if (encrypts || (await queryColumn(control, KEY_PLUGINS)).length > 0)
    throw lacking(t`${name} or ${leader.name} encrypts its data files, and each server has its own keys.`)
  const differs = await whyOtherFormat(context, rebuild)
  if (differs !== null) throw lacking(differs)
}

/**
 * Only reads. `seenAs` is the member's host as the leader sees it. Throws an OperationError that names what is missing.
 */
export async function inspectBackup(context: SqlContext, rebuild: Rebuild, seenAs: string): Promise<Backup> {
  const { dialect, target } = rebuild
  const { cluster, member } = target
  const repair = onLeader(rebuild)
  const ask = async (host: Target, script: string): Promise<Record<string, string>> =>
    fieldsOf(await readHost(context, host, `${secretsOf(context, rebuild)}\n${hasTools(rebuild)}\n${script}`))
  await assertSameFormat(context, rebuild)
  await ask(
    target,
    `has_address ${seenAs} || fail 'The leader sees this host as ${seenAs}, which is none of its addresses.'`,
  )
  const { deployment } = target.service
  if (deployment?.peerName === null) throw lacking(t`${member.name} has no name that other containers can resolve.`)
  const to = { host: deployment?.peerName ?? seenAs, port: Number(addressOf(cluster, member.id).port) }
  const installation = await readInstallation(context, dialect, repair)
  const source = targetOf(dialect, repair, installation)
  // The host of a stopped member refuses the connection. The name of a stopped container does not even resolve.
  const isDown = !respondsIn(cluster, memberIn(cluster, member))
  const reaches = `answer=$(socat -u /dev/null TCP:${socatAddress(to)},connect-timeout=3 2>&1) ${isDown ? `|| echo "$answer" | grep -q 'Connection refused' ` : ''}||
  fail 'This host does not reach ${socatAddress(to)}.'`
  const { kibibytes } = await ask(
    source,
    `${proven(source)}
${deployment && isDown ? '' : reaches}
cd "$dir" && echo "kibibytes=$(du -skc --apparent-size --exclude='*.[0-9][0-9][0-9][0-9][0-9][0-9]' -- */ ibdata* undo* aria_log* 2>/dev/null | tail -n 1 | cut -f1)"`,
  )
  return { installation, to, bytes: v.parse(FIELDS.count, kibibytes) * 1_024 }
}

/** `prepare FOLDER` reads only the backup's own option file, with the page size and the system tablespace's files. */
const PREPARE = `${PROGRAM}
ulimit -n "$(ulimit -Hn)"
quietly() { "$@" >"$run/backup.log" 2>&1 || { tail -n 3 "$run/backup.log"; exit 1; }; }
prepare() { quietly "$backup" --defaults-file="$1/backup-my.cnf" --prepare --target-dir="$1"; }`

/**
 * Measures the stream, with all of its redo. The first start adds a redo log of the member's own size, and a temporary
 * tablespace. An empty server of the same page size is then backed up and prepared.
 */
const rehearse = (rebuild: Rebuild): string => `count() { wc -c >"$run/bytes"; }; receive count
grep -aq ${WHOLE} "$run/end" || broken
log_bytes=$(${ON_NEW_DATA}
  "$server" "$@" --log-error="$run/help.err" --help --verbose 2>/dev/null | awk '$1 == "innodb-log-file-size" { print $2 }')
echo $(($(cat "$run/bytes") + log_bytes + (12 << 20))) >"$work/copy-bytes"
${miniature(rebuild)}
${INSTALL}
serve "$@" --init-file=/dev/null
quietly "$backup" --no-defaults --backup --user=root --socket="$run/socket" --target-dir="$new.backup"
finish; prepare "$new.backup"`

/**
 * The position is the leader's own answer for the backup's place in its binary log. The private server has the leader's
 * accounts, so it gets its statements from a file. Its start shows that the member's options suit the copy.
 */
const RESTORE = String.raw`receive mbstream -x -C "$new"
[ -e "$new/${WHOLE}" ] || broken
prepare "$new"
place=$(sed -nE '1s/^([^\t\x27\\]+)\t([0-9]+).*/\x27\1\x27, \2/p' "$new"/*backup_binlog_info)
position=$(remote "$client" -NBe "SELECT BINLOG_GTID_POS($place)")
case $position in *[!0-9,-]*) fail 'The leader no longer has the binary log at which the backup ended.' ;; esac
printf '%s\n' ${shellQuote(DISABLE_EVENTS)} "SET GLOBAL gtid_slave_pos = '$position';" "SELECT 1 INTO OUTFILE 'quorate-ready';" >"$new/quorate-init"
${ON_NEW_DATA}
serve "$@" --init-file="$new/quorate-init"; finish
[ -e "$new/quorate-ready" ] || { echo 'The position of the copy could not be set.'; exit 1; }
cd "$new"; rm -f quorate-* multi-quorate-* xtrabackup_* mariadb_backup_* backup-my.cnf`

export function backupMethod(rebuild: Rebuild, { installation, to }: Backup): CopyMethod {
  const { dialect, target, leader } = rebuild
  const { operatorUser } = target.cluster
  const source = targetOf(dialect, onLeader(rebuild), installation)
  const { host } = source.service
  const address = socatAddress(to)
  return {
    summary: t`mariadb-backup runs on ${host}, and sends the files to ${address} over TLS.`,
    warnings: [
      ...(operatorUser === null || source.service.deployment ? [] : [sendsPassword(source, operatorUser)]),
      t`In its final phase, the backup will briefly block schema changes and commits on ${leader.name}. It will be aborted if clients queue for over two seconds.`,
    ],
    async whyInexact(context) {
      const tables = (await queryColumn(context.control(leader.id), UNCOPIED_TABLES)).join(', ')
      if (tables === '') return null
      return {
        message: t`These tables are outside the data directory, or use a storage engine that mariadb-backup may not copy: ${tables}.`,
        advice: FROM_BACKUP,
      }
    },
    async connect(context) {
      // The sender resolves the member's name only once.
      if (target.service.deployment) await runOnHost(context, target, inPlaceOfServer(target.service, ':'))
      const credentials = newCredentials()
      const secrets = `${secretsOf(context, rebuild)}\n${credentials}`
      const sender = [header(source), secrets, hasTools(rebuild), GIVE_WAY, send(to, rateOf(target.request))]
      const checks = [proven(source), secretsOf(context, rebuild), hasTools(rebuild)]
      await readHost(context, source, `${checks.join('\n')}\n${piped(sender.join('\n'), 'setsid -f')} >/dev/null 2>&1`)
      return credentials
    },
    script: `${PREPARE}\n${receive(to)}\n${RESTORE}`,
    rehearsal: `${PREPARE}\n${receive(to)}\n${rehearse(rebuild)}`,
  }
}
