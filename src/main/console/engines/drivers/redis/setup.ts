/** The ACL users that Quorate uses. Each server and sentinel keeps its own. */
import type { Login } from '#contract/engines'
import { t, TextError } from '#core/base'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineSetup } from '../../engine'
import { orClose, type Grant } from '../../setup'
import { errorReplyOf } from './connection'
import { CANARY, DEFAULT_USER } from './constants'
import { parseFields, parseString } from './fields'
import { modeOf } from './info'
import { logIn } from './login'

/** The modes that INFO reports. `data` stands for both that hold keys. */
const MODES = ['standalone', 'sentinel', 'cluster'] as const

const setUser = ({ user, password }: Login, rules: string): string => `ACL SETUSER ${user} on >${password} ${rules}`

const grants: EngineSetup['grants'] = ({ monitoring, canary, operator }) => [
  ...Object.entries({
    standalone: '+info +ping +client|list +pubsub|numsub +psubscribe +punsubscribe &__sentinel__:hello',
    sentinel: '+info +sentinel|masters +sentinel|replicas +sentinel|sentinels +sentinel|ckquorum +sentinel|myid',
    cluster: '+info +ping +client|list +cluster|info +cluster|nodes',
  }).map(([mode, rules]): Grant => ({ role: 'monitoring', kinds: [mode], statements: [setUser(monitoring, rules)] })),
  { role: 'canary', kinds: ['data'], statements: [setUser(canary, `+set ~${CANARY.key}`)] },
  {
    role: 'operator',
    kinds: MODES,
    statements: [
      '+client|pause +client|unpause +client|kill +replicaof +failover +config|set +config|rewrite +config|get +acl|dryrun +bgsave',
      '+sentinel|failover +client|kill',
      '+cluster|failover +client|kill +config|get',
    ].map((rules) => setUser(operator, rules)),
  },
]

const rulesFor = (mode: string, { statements, kinds }: Grant): string[] =>
  statements
    .filter((_, at) => kinds?.[at] === mode || (kinds?.[at] === 'data' && mode !== 'sentinel'))
    .flatMap((statement) => statement.split(' ').filter((word) => /^[+&~]/.test(word)))

/** Redis rejects a pattern for a user that already has all keys or channels. */
const COVERED = 'Adding a pattern after the'

/** For a user that exists, `on >PASSWORD` would enable it and add a password, so that one gets only the rules. */
const FUNCTIONS = String.raw`cli=$(command -v redis-cli || command -v valkey-cli)
send() { printf '%s\n' "$command" | "$cli" --raw "$@"; }
must() { reply=$(send "$@"); case $reply in OK | *'${COVERED}'*) ;; *) echo "$reply" >&2; exit 1 ;; esac; }
grant() {
  command="ACL GETUSER $user"; found=$(send "$@")
  [ -n "$found" ] || { command="ACL SETUSER $user on >$password"; must "$@"; }
  for rule in $rules; do command="ACL SETUSER $user $rule"; must "$@"; done
}`

const rewriteOf = (mode: string): [string, string] =>
  mode === 'sentinel' ? ['SENTINEL', 'FLUSHCONFIG'] : ['CONFIG', 'REWRITE']

const script: EngineSetup['script'] = (wanted, logins) => [
  FUNCTIONS,
  `command='INFO server'; info=$(send "$@")`,
  'case $info in',
  ...MODES.flatMap((mode) => [
    `*_mode:${mode}*)`,
    ...wanted.flatMap((grant) => {
      const { user, password } = logins[grant.role]
      const rules = rulesFor(mode, grant).join(' ')
      return rules === '' ? [] : `  user=${user} password=${password} rules='${rules}'; grant "$@"`
    }),
    `  rewrite='${rewriteOf(mode).join(' ')}' ;;`,
  ]),
  '*) echo "$info" >&2; exit 1 ;;',
  'esac',
  `command='ACL SAVE'; [ "$(send "$@")" = OK ] || { command=$rewrite; must "$@"; }`,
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
      return {
        async run(grant, { user, password }) {
          const info = parseString(await connection.call('info', 'server'))
          const mode = modeOf(parseFields(info)) ?? 'standalone'
          const rules = rulesFor(mode, grant)
          if (rules.length === 0) return
          if (/^config_file:$/m.test(info) && (await errorReplyOf(connection.call('acl', 'save'))) !== null)
            throw new TextError(
              t`The server has no configuration file or ACL file, so a new user would be lost on restart. Configure an aclfile, or use an existing login for operations and the canary.`,
            )
          if ((await connection.call('acl', 'getuser', user)) === null)
            await connection.call('acl', 'setuser', user, 'on', `>${password}`)
          for (const rule of rules) {
            const rejection = await errorReplyOf(connection.call('acl', 'setuser', user, rule))
            if (rejection !== null && !rejection.message.includes(COVERED)) throw rejection
          }
          const withoutFile = await errorReplyOf(connection.call('acl', 'save'))
          const unsaved = withoutFile?.message.includes('not configured')
            ? await errorReplyOf(connection.call(...rewriteOf(mode)))
            : withoutFile
          if (unsaved !== null)
            throw new TextError(t`The user was created, but would be lost on restart: ${unsaved.message}`)
        },
        close: () => transport.close(),
      }
    },
  },
}
