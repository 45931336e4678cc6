/** Takes away a grant, or the fields that an older version lacks. */
import pg from 'pg'
import type { Random } from '#core/base'
import { ErrorReply } from '#console/engines/drivers/redis/connection'
import { encodeError } from '../errors'
import type { Sample, Tape } from '../tape'
import { CONSOLE_WAYS, pick, type Changed, type Changes, type Original } from './change'

interface Edit {
  readonly what: string
  /** Matches the protocol, a space and the request. */
  readonly request: RegExp
  edit(text: string, request: string): Partial<Pick<Sample, 'outcome' | 'text'>>
}

const rejection = (error: Error): Pick<Sample, 'outcome' | 'text'> => ({
  outcome: 'rejected',
  text: encodeError(error),
})

const deniedByPostgres = (name: string): Edit => ({
  what: name,
  request: new RegExp(`^postgres (?!\\(prepared\\))[^]*\\b${name}\\b`),
  edit: () =>
    rejection(Object.assign(new pg.DatabaseError(`permission denied for ${name}`, 0, 'error'), { code: '42501' })),
})

const deniedByMysql = (what: string, request: string, errno: number): Edit => ({
  what,
  request: new RegExp(`^mysql ${request}`),
  edit: () => rejection(Object.assign(new Error(`Access denied; you need ${what}`), { errno, sqlState: '42000' })),
})

const deniedByRedis = (command: string): Edit => ({
  what: command,
  request: new RegExp(`^redis ${command}`),
  edit: (_text, request) =>
    rejection(
      new ErrorReply(request.split(' '), `NOPERM this user has no permissions to run the '${command}' command`),
    ),
})

const deniedByMongodb = (command: string): Edit => ({
  what: command,
  request: new RegExp(`^mongodb \\{"${command}"`),
  edit: () => ({ text: JSON.stringify({ ok: 0, code: 13, codeName: 'Unauthorized', errmsg: 'not authorized' }) }),
})

const deniedByProxy = (route: string): Edit => ({
  what: route,
  request: new RegExp(`^http GET ${route}$`),
  edit: (text) => ({ text: text.replace(/^\d+(.*\n)[^]*/, '403$1Forbidden') }),
})

/** Quorate must work without each of these. */
const GRANTS: readonly Edit[] = [
  ...['pg_database_size', 'pg_hba_file_rules', 'pg_file_settings'].map(deniedByPostgres),
  deniedByMysql('SELECT on performance_schema', 'SELECT [^]*performance_schema\\.', 1142),
  deniedByMysql('PROCESS', 'SELECT [^]*INNODB_', 1227),
  deniedByMysql('the list of replicas', 'SHOW (SLAVE HOSTS|REPLICAS)', 1227),
  ...['client list', 'config get', 'psubscribe', 'slowlog'].map(deniedByRedis),
  ...['getLog', 'aggregate', 'getCmdLineOpts', 'collStats'].map(deniedByMongodb),
  ...['/metrics', '/debug/vars', '/history', '/config'].map(deniedByProxy),
]

const withoutInfo = (version: string, fields: string): Edit => ({
  what: `the fields of INFO that came with Redis ${version}`,
  request: /^redis info/,
  edit: (text) => ({ text: text.replace(new RegExp(String.raw`(?<=\\n)(${fields}):.*?\\r\\n`, 'g'), '') }),
})

const withoutKeys = (
  what: string,
  request: RegExp,
  keys: readonly string[],
  replaced: Record<string, string> = {},
): Edit => ({
  what,
  request,
  edit: (text) => ({
    // An HTTP reply has its status in the first line.
    text: text.replace(/^[[{][^]*/m, (json) =>
      JSON.stringify(JSON.parse(json), (key, value) => (keys.includes(key) ? undefined : (replaced[key] ?? value))),
    ),
  }),
})

/** The numbers of the fields of etcd's `StatusResponse`. Its errors and learners are facts of the tape, and stay. */
const STATUS = { version: 2, later: [7, 9, 11, 12, 13] }
const OLD_ETCD = Buffer.from('3.3.15')

/** All tags and lengths of this message take one byte, except the length of a long error. */
function asOldStatus(bytes: readonly number[]): number[] {
  const [tag] = bytes
  if (tag === undefined) return []
  const afterNumber = 1 + bytes.findIndex((byte, at) => at > 0 && byte < 128)
  const number = bytes.slice(1, afterNumber).reduceRight((sum, byte) => 128 * sum + (byte % 128), 0)
  const end = afterNumber + (tag % 8 === 2 ? number : 0)
  const field = tag >> 3 === STATUS.version ? [tag, OLD_ETCD.length, ...OLD_ETCD] : bytes.slice(0, end)
  return [...(STATUS.later.includes(tag >> 3) ? [] : field), ...asOldStatus(bytes.slice(end))]
}

const FIELDS: readonly Edit[] = [
  {
    what: 'the fields of Status that came after etcd 3.3',
    request: /^grpc \/etcdserverpb.Maintenance\/Status/,
    edit: (text) => ({ text: JSON.stringify(asOldStatus(JSON.parse(text))) }),
  },
  withoutInfo('6.2', 'master_failover_state|server_time_usec|slave_read_repl_offset|replica_announced'),
  withoutInfo('7.0', 'async_loading|rdb_saves|aof_rewrites|evicted_clients|acl_access_denied_\\w+'),
  withoutKeys(
    'the keys that came after Patroni 3.0.2',
    /^http GET \/(patroni|cluster)$/,
    ['replication_state', 'lsn', 'receive_lsn', 'receive_lag', 'replay_lsn', 'replay_lag'],
    { version: '3.0.2' },
  ),
  withoutKeys('the keys that came after MongoDB 4.2.0', /^mongodb \{"replSetGetStatus"/, [
    ...['electionCandidateMetrics', 'electionParticipantMetrics', 'majorityVoteCount', 'writeMajorityCount'],
    ...['votingMembersCount', 'writableVotingMembersCount', 'optimeWritten', 'optimeWrittenDate', 'writtenOpTime'],
  ]),
]

const isEdited = ({ request }: Edit, peer: string, sent: string): boolean =>
  request.test(`${peer.split(' ', 1)[0]} ${sent}`)

const hasReplyFor = ({ samples }: Tape, edit: Edit): boolean =>
  Object.entries(samples).some(([peer, requests]) =>
    Object.entries(requests).some(
      ([sent, own]) => isEdited(edit, peer, sent) && own.some(({ outcome }) => outcome === 'replied'),
    ),
  )

function editReplies(tape: Tape, edit: Edit): Tape {
  const samples = Object.entries(tape.samples).map(([peer, requests]) => {
    const edited = Object.entries(requests)
      .filter(([sent]) => isEdited(edit, peer, sent))
      .map(([sent, own]) => [
        sent,
        own.map((each) => (each.outcome === 'replied' ? { ...each, ...edit.edit(each.text, sent) } : each)),
      ])
    return [peer, { ...requests, ...Object.fromEntries(edited) }]
  })
  return { ...tape, samples: Object.fromEntries(samples) }
}

const oneOf =
  (edits: readonly Edit[], verb: string) =>
  ({ tape }: Original, random: Random): Changed | null => {
    const edit = pick(
      edits.filter((each) => hasReplyFor(tape, each)),
      random,
    )
    return edit ? { tape: editReplies(tape, edit), description: `${verb} ${edit.what}.` } : null
  }

export const REPLIES: Changes = {
  'no-grant': { row: 'removal', ways: CONSOLE_WAYS, apply: oneOf(GRANTS, 'Denied') },
  'no-field': { row: 'removal', ways: CONSOLE_WAYS, apply: oneOf(FIELDS, 'Removed') },
}
