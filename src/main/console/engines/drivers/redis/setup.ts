/** The ACL users that Quorate uses. Each server and sentinel keeps its own. */
import { hash } from 'node:crypto'
import type { Login } from '#contract/engines'
import { listed, t, TextError } from '#core/base'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineSetup } from '../../engine'
import { existsMessage, FEATURES, orClose, resetMessage, type Grant, type LoginGrants } from '../../setup'
import { errorReplyOf, type RedisConnection } from './connection'
import { CANARY, DEFAULT_USER } from './constants'
import { logIn } from './login'

/** The modes that INFO reports. `data` stands for both that hold keys. */
const MODES = ['standalone', 'sentinel', 'cluster'] as const

const setUser = ({ user, password }: Login, rules: string): string => `ACL SETUSER ${user} on >${password} ${rules}`

const grants: EngineSetup['grants'] = ({ monitoring, canary, operator }) => [
  ...Object.entries({
    standalone:
      '+info +ping +client|list +command|info +pubsub|numsub +psubscribe +punsubscribe resetchannels &__sentinel__:hello',
    sentinel: '+info +sentinel|masters +sentinel|replicas +sentinel|sentinels +sentinel|ckquorum +sentinel|myid',
    cluster: '+info +ping +client|list +cluster|info +cluster|nodes',
  }).map(([mode, rules]): Grant => ({ role: 'monitoring', kinds: [mode], statements: [setUser(monitoring, rules)] })),
  { role: 'canary', kinds: ['data'], statements: [setUser(canary, `+set ~${CANARY.key}`)] },
  {
    role: 'operator',
    kinds: MODES,
    statements: [
      '+client|pause +client|unpause +client|kill +replicaof +failover +config|rewrite +acl|dryrun +bgsave',
      '+sentinel|failover +client|kill',
      '+cluster|failover +client|kill',
    ].map((rules) => setUser(operator, rules)),
  },
  {
    role: 'operator',
    kinds: ['sentinel'],
    buys: t`retiring replicas`,
    statements: [`ACL SETUSER ${operator.user} +sentinel|reset`],
  },
  {
    role: 'operator',
    kinds: ['sentinel'],
    buys: t`changing the sentinels’ settings`,
    continuesBlock: true,
    statements: [`ACL SETUSER ${operator.user} +sentinel|set`],
  },
  {
    role: 'operator',
    kinds: ['data'],
    buys: listed([t`changing settings`, FEATURES.checks, FEATURES.candidate]),
    // Both reach requirepass, which is the password of the default user.
    isRoot: true,
    statements: [`ACL SETUSER ${operator.user} +config|get +config|set`],
  },
]

/**
 * Version 6.2 gives a new user all channels, and takes the grant of one only after `resetchannels`. That is left out
 * here, since it would take away the channels of an existing login.
 */
const rulesFor = (mode: string, { statements, kinds }: Grant): string[] =>
  statements
    .filter((_, at) => kinds?.[at] === mode || (kinds?.[at] === 'data' && mode !== 'sentinel'))
    .flatMap((statement) => statement.split(' ').filter((word) => /^[+&~]/.test(word)))

const allRulesFor = (mode: string, wanted: LoginGrants): string[] =>
  wanted.grants.flatMap((each) => rulesFor(mode, each))

/** A server rejects a rule that it does not need: a pattern after all keys, or what came with a later version. */
const NEEDLESS = ['Adding a pattern after the', 'Unknown command or category name', 'Syntax error']

/** Only a server without an ACL file writes its users to its configuration file. */
const NO_ACL_FILE = 'not configured'

/** Nothing may come to rely on a login that a restart removes. Without the monitoring login, nothing works at all. */
const mustOutlastRestart = ({ role }: LoginGrants): boolean => role !== 'monitoring'

/** A user that has the password's hash is Quorate's, and so is one that may be reset. Any other gets nothing. */
const FUNCTIONS = String.raw`cli=$(command -v redis-cli || command -v valkey-cli)
send() { printf '%s\n' "$command" | "$cli" --raw "$@"; }
must() {
  reply=$(send "$@")
  case $reply in OK | ${NEEDLESS.map((each) => `*'${each}'*`).join(' | ')}) ;; *) echo "$reply" >&2; exit 1 ;; esac
}
save() {
  command='ACL SAVE'
  case $(send "$@") in OK) ;; *'${NO_ACL_FILE}'*) command=$rewrite; [ "$(send "$@")" = OK ] ;; *) false ;; esac
}
grant() {
  $may_be_lost || save "$@" || { echo "$user was not created: the server cannot save its users." >&2; status=1; return; }
  command="ACL GETUSER $user"; found=$(send "$@")
  case $found in
    '') command="ACL SETUSER $user on #$hash"; must "$@" ;;
    *"$hash"*) ;;
    ERR* | NOPERM*) echo "$found" >&2; exit 1 ;;
    *)
      $may_reset || { echo "${existsMessage('$user')}" >&2; return; }
      command="ACL SETUSER $user resetpass #$hash"; must "$@"; echo "${resetMessage('$user')}" >&2 ;;
  esac
  for rule in $rules; do command="ACL SETUSER $user $rule"; must "$@"; done
  save "$@" || echo "$user will be lost when the server restarts: it cannot save its users." >&2
}`

/** ACL DRYRUN checks the number of arguments. */
const ARGUMENTS: Readonly<Record<string, number>> = { '+client|pause': 1, '+client|kill': 1, '+replicaof': 2 }

/** Null if only a part is known to be allowed: sentinels, clusters and version 6 get no ACL DRYRUN. */
async function areAllowed(
  connection: RedisConnection,
  user: string,
  rules: readonly string[],
): Promise<boolean | null> {
  if (rules.length === 0) return true
  // It is granted together with CONFIG SET, which cannot be tried.
  if (rules.includes('+config|get'))
    return (await errorReplyOf(connection.call('config', 'get', 'port')))?.code !== 'NOPERM'
  for (const rule of rules.includes('+acl|dryrun') ? rules : []) {
    const command = [...rule.slice(1).split('|'), ...Array<string>(ARGUMENTS[rule] ?? 0).fill('0')]
    const verdict = connection.call('acl', 'dryrun', user, ...command)
    if ((await errorReplyOf(verdict)) !== null) break
    if ((await verdict) !== 'OK') return false
    if (rule === rules.at(-1)) return true
  }
  // Every mode's grant has this command. The server checks the permission before it rejects the type.
  return (await errorReplyOf(connection.call('client', 'kill', 'type', 'none')))?.code === 'NOPERM' ? false : null
}

const rewriteOf = (mode: string): [string, string] =>
  mode === 'sentinel' ? ['SENTINEL', 'FLUSHCONFIG'] : ['CONFIG', 'REWRITE']

const script: EngineSetup['script'] = (wanted) => [
  FUNCTIONS,
  `command='INFO server'; info=$(send "$@")`,
  'case $info in',
  ...MODES.flatMap((mode) => [
    `*_mode:${mode}*)`,
    `  rewrite='${rewriteOf(mode).join(' ')}'`,
    ...wanted.flatMap((each) => {
      const { user, password } = each.login
      const rules = allRulesFor(mode, each).join(' ')
      const variables = `user=${user} hash=${hash('sha256', password)} may_be_lost=${!mustOutlastRestart(each)} may_reset=${each.reset === 'created-here'}`
      return rules === '' ? [] : `  ${variables} rules='${rules}'; grant "$@"`
    }),
    '  ;;',
  ]),
  '*) echo "$info" >&2; exit 1 ;;',
  'esac',
]

export const SETUP: EngineSetup = {
  separator: '-',
  grants,
  script,
  mayBeOpen: true,
  perMember: { saving: 'ACL SAVE | CONFIG REWRITE | SENTINEL FLUSHCONFIG' },
  administrator: {
    usualName: DEFAULT_USER,
    async connect({ endpoint }, access) {
      const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
      const connection = await orClose(logIn(transport), transport)
      /** HELLO needs no permission, unlike INFO. */
      async function readMode(): Promise<string> {
        const fields = [await connection.call('hello', '2')].flat().map(String)
        return MODES.find((each) => each === fields[fields.indexOf('mode') + 1]) ?? 'standalone'
      }
      async function save(): Promise<void> {
        const rejection = await errorReplyOf(connection.call('acl', 'save'))
        const unsaved = rejection?.message.includes(NO_ACL_FILE)
          ? await errorReplyOf(connection.call(...rewriteOf(await readMode())))
          : rejection
        if (unsaved !== null)
          throw new TextError(
            t`The server cannot save its users (${unsaved.message}), so a restart removes a new one. Configure an aclfile, or use an existing login.`,
          )
      }
      return {
        async create(wanted) {
          const { user, password } = wanted.login
          if (allRulesFor(await readMode(), wanted).length === 0) return 'unneeded'
          if (mustOutlastRestart(wanted)) await save()
          if ((await connection.call('acl', 'getuser', user)) !== null) return 'exists'
          await connection.call('acl', 'setuser', user, 'on', `#${hash('sha256', password)}`)
          return 'created'
        },
        async account(wanted) {
          const [reply, own] = [
            await connection.call('acl', 'getuser', wanted.login.user),
            allRulesFor(await readMode(), wanted),
          ]
          if (reply === null || own.length === 0) return null
          const fields = [reply].flat()
          const wordsOf = (name: string): string[] =>
            [fields[fields.map(String).indexOf(name) + 1] ?? []].flat().map(String).join(' ').split(' ')
          const commands = wordsOf('commands').filter((each) => each.startsWith('+'))
          // Version 6 leaves out the ~.
          const keys = wordsOf('keys').flatMap((each) => (each === '' ? [] : each.replace(/^~?/, '~')))
          return {
            hasSetupGrants: commands.some((each) => own.includes(each)),
            hasOtherRights: [...commands, ...keys].some((each) => !own.includes(each)),
          }
        },
        async reset(wanted) {
          await connection.call(
            'acl',
            'setuser',
            wanted.login.user,
            'resetpass',
            `#${hash('sha256', wanted.login.password)}`,
          )
          await save().catch((error: unknown) => {
            if (mustOutlastRestart(wanted)) throw error
          })
        },
        drop: (user) => connection.call('acl', 'deluser', user),
        async run(grant, user) {
          for (const rule of rulesFor(await readMode(), grant)) {
            const rejection = await errorReplyOf(connection.call('acl', 'setuser', user, rule))
            if (rejection !== null && !NEEDLESS.some((each) => rejection.message.includes(each))) throw rejection
          }
        },
        holds: async (grant) =>
          grant.role === 'operator'
            ? areAllowed(connection, access.auth?.user ?? DEFAULT_USER, rulesFor(await readMode(), grant))
            : null,
        save,
        close: () => transport.close(),
      }
    },
  },
}
