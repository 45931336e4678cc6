/** The steps that make an empty server a replica, and keep it one. */
import { t } from '#core/base'
import type { Join } from '#console/operations/add/hook'
import type { Target } from '#console/operations/repair/hook'
import { OperationError, type Step } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { numberedFields, parseFields } from '../../fields'
import { isLoading, isMasterLinkUp, keyCounts } from '../../info'
import type { RedisContext, RedisControl } from '../control'
import { whyFilesUnfit, whyNotEmpty } from './empty'

const ADMISSION = { timeoutMs: 20_000, intervalMs: 200 }
const PAUSE_MS = '5000'
const LOGIN_SET = 'login-set'

/** The replication login of the cluster's settings, or else that of `modelId`. It is never stored. */
export async function readLogin(context: RedisContext, modelId: string): Promise<[name: string, value: string][]> {
  const control = context.control(modelId)
  const { user, password } = control.replication ?? {
    user: await control.setting('masteruser'),
    password: await control.setting('masterauth'),
  }
  if (!password) return []
  const login: [string, string][] = [['masterauth', password]]
  return user && user !== 'default' ? [['masteruser', user], ...login] : login
}

/** A server that has a login of its own keeps it. */
export const loginStep = ({ member: { id, name } }: Join, modelId: string): Step<RedisControl> => ({
  id: 'set-login',
  memberId: id,
  title: t`Give ${name} the replication login`,
  command: 'CONFIG SET masteruser USER\nCONFIG SET masterauth PASSWORD',
  async send(context) {
    const control = context.control(id)
    if (context.recall(LOGIN_SET) === undefined && (await control.setting('masterauth'))) return
    const login = await readLogin(context, modelId)
    context.remember(LOGIN_SET, login.map(([setting]) => setting).join(' '))
    for (const [setting, value] of login) await control.send('config', 'set', setting, value)
  },
  async undo(context) {
    for (const setting of context.recall(LOGIN_SET)?.match(/\w+/g) ?? [])
      await context.control(id).send('config', 'set', setting, '')
  },
})

/** True once it has, or receives, a copy, or the primary prepares one for its port. */
export async function isAdmitted(context: RedisContext, { member, leader }: Join): Promise<boolean> {
  const own = await context.control(member.id).info()
  if (own.get('role') !== 'slave') return false
  if (isMasterLinkUp(own) || isLoading(own)) return true
  return numberedFields(await context.control(leader.id).info(), 'slave')
    .map((text) => parseFields(text, ',', '='))
    .some((each) => each.get('state') !== 'online' && each.get('port') === own.get('tcp_port'))
}

/**
 * No write slips in between the last proof and REPLICAOF. Once the primary lists the replica, sentinels would take it
 * back, so only a replica that was never admitted is detached again.
 */
export function followStep(join: Join, target: Target, source: readonly [string, string]): Step<RedisControl> {
  const [{ id, name }, { leader }] = [join.member, join]
  async function follow(context: RedisContext): Promise<void> {
    const control = context.control(id)
    const before = await control.info()
    if ([before.get('master_host'), before.get('master_port')].join() === source.join()) return
    const unfit = await whyFilesUnfit(context, target, before.get('aof_enabled') === '1')
    if (unfit !== null) throw new OperationError(unfit, { hadNoEffect: true })
    await control.send('client', 'pause', PAUSE_MS, 'write')
    try {
      const reason = whyNotEmpty(name, await control.info())
      if (reason !== null) throw new OperationError(reason, { hadNoEffect: true })
      await control.send('replicaof', ...source)
    } finally {
      await control.send('client', 'unpause').catch(() => undefined)
    }
  }
  return {
    id: 'follow',
    memberId: id,
    title: t`Check again that ${name} is empty, and make it a replica of ${leader.name}`,
    command: `CLIENT PAUSE ${PAUSE_MS} WRITE\nREPLICAOF ${source.join(' ')}\nCLIENT UNPAUSE`,
    timeoutMs: 3 * ADMISSION.timeoutMs,
    isPointOfNoReturn: true,
    async send(context) {
      await follow(context)
      if (await waitUntil(() => isAdmitted(context, join), { ...ADMISSION, signal: context.signal })) return
      // A run that is continued may find a whole copy without its link, which must not become a second primary.
      if (keyCounts(await context.control(id).info()).all > 0n) return
      await context.control(id).send('replicaof', 'no', 'one')
      throw new OperationError(
        {
          message: t`${leader.name} has not admitted ${name} as a replica.`,
          advice: t`Read ${name}’s log. Check that it reaches ${source.join(':')}, its TLS settings, and the replication login.`,
        },
        { hadNoEffect: true },
      )
    },
  }
}
