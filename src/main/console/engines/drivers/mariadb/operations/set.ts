/** `set` with SET GLOBAL and an option file, since MariaDB persists nothing. */
import path from 'node:path'
import { t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { named } from '#console/engines/readiness'
import { besideServer } from '#console/operations/deployment'
import { HOST_TIMEOUT_MS } from '#console/operations/repair/steps'
import { editLine, hostWithFiles, runOn, writableCondition } from '#console/operations/set/file-line'
import type { ClusterSnapshot, Condition } from '#console/operations/verb'
import { quote, type SqlControl } from '../../mysql-family/operations/control'
import { findProcess, readRows, setHookOf, type Change } from '../../mysql-family/operations/set'
import { byHand, lookUpOf } from '../../mysql-family/operations/set/by-hand'
import { editOf, lineFor, readSaved, type OptionFile } from './option-file'

/** The others need SUPER. */
const PRIVILEGES = Object.entries({
  'CONNECTION ADMIN': named('max_(connections|user_connections|connect_errors) connect_timeout'),
  'BINLOG ADMIN': named('sync_binlog max_binlog_size binlog_(cache_size|stmt_cache_size|expire_logs_seconds)'),
  'REPLICATION SLAVE ADMIN': named('gtid_strict_mode'),
  'REPLICATION MASTER ADMIN': named('rpl_semi_sync_master_*'),
})

/** With --help, the server parses its options and prints them, but rejects no unknown one. */
function parserCondition(cluster: ClusterSnapshot, change: Change<OptionFile>): Condition<SqlControl> {
  const member = hostWithFiles(cluster, change.memberId)
  const options = change.settings.map(({ name, wanted }) => [name.replaceAll('_', '-'), wanted] as const)
  const command = `--no-defaults --datadir="$scratch" ${options.map((each) => shellQuote(`--${each.join('=')}`)).join(' ')} --help --verbose`
  const { binDir } = member.service
  const folders = binDir === undefined ? '' : `${shellQuote(binDir)}:${shellQuote(path.posix.join(binDir, '../sbin'))}:`
  const script = `${findProcess(change.facts.pidFile)}
PATH=${folders}$PATH:/usr/libexec
server=$(readlink -e "/proc/$pid/exe" || command -v mariadbd || command -v mysqld) || { echo 'mariadbd: not found'; exit 1; }
scratch=$(mktemp -d) || exit; trap 'rm -rf "$scratch"' EXIT
"$server" ${command} 2>&1 | grep -E ${shellQuote(`^(${options.map(([name]) => name).join('|')}) |\\[ERROR\\]`)} || :`
  return {
    code: 'options-parse',
    text: t`Every server accepts the new lines as options`,
    command: `mariadbd ${command}`,
    canWaive: true,
    timeoutMs: HOST_TIMEOUT_MS,
    async check(context) {
      const output = await runOn(context, member, besideServer(member.service, script))
      const rejected = options.find(([name]) => !new RegExp(`^${name} `, 'm').test(output))
      if (rejected === undefined) return null
      const error = /\[ERROR\] (.{1,200})/.exec(output)?.[1] ?? rejected.join('=')
      return { message: t`${member.name} would not start: ${error}`, advice: t`Choose another value.` }
    },
  }
}

export const setHook = setHookOf<OptionFile>({
  async define(control, { variables }, { name }) {
    const sql = `SELECT NUMERIC_MIN_VALUE, NUMERIC_MAX_VALUE, NUMERIC_BLOCK_SIZE, READ_ONLY
      FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = ${quote(name.toUpperCase())}`
    const [[row], value] = [await readRows(control, sql), variables.get(name)]
    if (row === undefined || value === undefined) return undefined
    const [least = '', most = '', block, isReadOnly] = row
    // Servers with a maximum size have no chunks.
    const hasChunks = name === 'innodb_buffer_pool_size' && !variables.has('innodb_buffer_pool_size_max')
    const step = BigInt(Number(hasChunks ? variables.get('innodb_buffer_pool_chunk_size') : block) || 1)
    return { name, value, least, most, step, isStatic: isReadOnly === 'YES' }
  },
  async readSaved(...args) {
    const [, , , { variables }, requests] = args
    const name = 'max_user_connections'
    // A server that started without the limit counts no connections, and rejects any other value.
    const isFixed =
      variables.get(name) === '0' && requests.some((it) => it.definition.name === name && it.wanted !== '0')
    return isFixed ? { name, kind: 'restart' } : readSaved(...args)
  },
  privileges: ({ name, running, wanted }) =>
    running === wanted ? [] : [PRIVILEGES.find(([, names]) => names.test(name))?.[0] ?? 'SUPER'],
  conditions: (cluster, change) =>
    change.settings.every(({ isSaved }) => isSaved)
      ? []
      : [
          writableCondition(hostWithFiles(cluster, change.memberId), change.facts.saved.file),
          parserCondition(cluster, change),
        ],
  saveStep(cluster, { memberId, name, facts: { saved } }, unsaved) {
    const member = hostWithFiles(cluster, memberId)
    return {
      id: 'save',
      memberId,
      title: t`Save the new values on ${name}`,
      command: unsaved.map((each) => `${saved.file}: ${lineFor(each.name, each.wanted)}`).join('\n'),
      async send(context) {
        for (const each of unsaved)
          await editLine(context, member, editOf(saved, each.name, lineFor(each.name, each.wanted)))
      },
      async undo(context) {
        for (const each of unsaved) await editLine(context, member, editOf(saved, each.name, each.entry))
      },
    }
  },
  byHand: (change) => byHand(change, { canPersist: false }),
})

export const lookUpSetting = lookUpOf({
  canPersist: false,
  async describe(control, name) {
    const sql = `SELECT READ_ONLY, GLOBAL_VALUE_ORIGIN
      FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = ${quote(name.toUpperCase())}`
    const [[isReadOnly, source] = []] = await readRows(control, sql)
    return { isStatic: isReadOnly === 'YES', source }
  },
})
