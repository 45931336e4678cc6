/**
 * Finds out before a promotion whether the followers can be repointed. SQL does not show whether postgresql.auto.conf
 * is writable, so the plan asks the hosts that it can, and the run first rewrites the file unchanged.
 */
import { listedNames, remedy, t } from '#core/base'
import { namesOf } from '#console/operations/members'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { parseConninfo, secretsOf } from '../conninfo'
import { asOwner, hostOf, runWithPreamble } from './host'
import type { PgCondition } from './promotion-conditions'
import { QUICK_MS, setStatement, type PgStep } from './promotion-steps'
import { readServer, readSetting, type Member, type PgContext } from './server'

export const ALTER_SYSTEM = 'alter-system'
const SETTING = 'primary_conninfo'
const HOST_TIMEOUT_MS = 3_000
const IS_READ_ONLY = asOwner('test -O postgresql.auto.conf && test ! -w postgresql.auto.conf && echo read-only')
const ADVICE = t`Make postgresql.auto.conf writable. To continue anyway and repoint the member by hand, plan with ${remedy.flag('--waive', ALTER_SYSTEM)}.`

async function isReadOnly(context: PgContext, { services }: ClusterSnapshot, member: Member): Promise<boolean> {
  const [service, { settings, versionNumber }] = [services[member.id], member.server]
  if (service === undefined) return false
  const host = hostOf(member, { pgdata: settings.data_directory ?? '', ...service }, versionNumber)
  const asked = runWithPreamble(context, host, IS_READ_ONLY).then(
    ({ output }) => /^read-only$/m.test(output),
    () => false,
  )
  return withTimeoutOr(asked, HOST_TIMEOUT_MS, false)
}

export const alterSystemCondition = (cluster: ClusterSnapshot, followers: readonly Member[]): PgCondition => ({
  code: ALTER_SYSTEM,
  text: t`No member is known to have a read-only postgresql.auto.conf`,
  ...(followers.some(({ id }) => id in cluster.services) && { command: IS_READ_ONLY }),
  canWaive: true,
  async check(context) {
    const found = await Promise.all(followers.map((each) => isReadOnly(context, cluster, each)))
    const names = namesOf(followers.filter((_, at) => found[at]))
    if (names === '') return null
    const message = t`ALTER SYSTEM cannot write postgresql.auto.conf on ${listedNames(names)}.`
    throw new OperationError({ message, advice: ADVICE })
  },
})

export const alterSystemStep = ({ id, name }: Member): PgStep => ({
  id: `check-alter-system-${id}`,
  memberId: id,
  title: t`Check that ALTER SYSTEM can write on ${name}`,
  command: `${setStatement(SETTING, '…')}; -- its current value, or RESET if that is set elsewhere`,
  timeoutMs: QUICK_MS,
  advice: ADVICE,
  async send(context) {
    const control = context.control(id)
    const [{ altered }, value] = await Promise.all([readServer(context, { id, name }), readSetting(control, SETTING)])
    const statement = altered.includes(SETTING) ? setStatement(SETTING, value) : `ALTER SYSTEM RESET ${SETTING}`
    await control.execute([statement], Object.values(secretsOf(parseConninfo(value)))).catch((error: unknown) => {
      throw error instanceof OperationError
        ? new OperationError({ ...error.explanation, advice: ADVICE }, error)
        : error
    })
  },
})
