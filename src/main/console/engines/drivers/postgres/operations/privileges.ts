/** The privileges of the operator's role. */
import * as v from 'valibot'
import { remedy, t } from '#core/base'
import type { Condition } from '#console/operations/verb'
import { quoted } from '../connection'
import { json } from '../columns'
import type { PostgresControl } from './control'
import { asking, type Named } from './server'

/** Earlier versions reserve CHECKPOINT and ALTER SYSTEM for superusers. */
const GRANTABLE_SINCE = 150_000

export interface Privilege {
  readonly name: string
  /** An SQL expression. */
  readonly isHeld: string
  readonly grant: (role: string) => string
  readonly sinceVersion?: number
}

const execute = (signature: string): Privilege => ({
  name: `EXECUTE ON FUNCTION ${signature}`,
  isHeld: `has_function_privilege('${signature}', 'EXECUTE')`,
  grant: (role) => `GRANT EXECUTE ON FUNCTION ${signature} TO ${role};`,
})
const attribute = (name: string, column: string): Privilege => ({
  name,
  isHeld: `(select ${column} or rolsuper from pg_roles where rolname = current_user)`,
  grant: (role) => `ALTER ROLE ${role} ${name};`,
})

const SUPERUSER = attribute('SUPERUSER', 'rolsuper')
export const REPLICATION = attribute('REPLICATION', 'rolreplication')
export const PROMOTE = execute('pg_promote(boolean, integer)')
export const RELOAD = execute('pg_reload_conf()')
export const CHECKPOINT: Privilege = {
  name: 'pg_checkpoint',
  isHeld: `pg_has_role('pg_checkpoint', 'USAGE')`,
  grant: (role) => `GRANT pg_checkpoint TO ${role};`,
  sinceVersion: GRANTABLE_SINCE,
}
export const alterSystem = (setting: string): Privilege => ({
  name: `ALTER SYSTEM ON PARAMETER ${setting}`,
  isHeld: `has_parameter_privilege('${setting}', 'ALTER SYSTEM')`,
  grant: (role) => `GRANT ALTER SYSTEM ON PARAMETER ${setting} TO ${role};`,
  sinceVersion: GRANTABLE_SINCE,
})

export const isSuperuser = (control: PostgresControl): Promise<boolean> =>
  control.readAsOperator(`select to_json(${SUPERUSER.isHeld})::text`, v.boolean())

const heldSchema = v.object({ role: v.pipe(v.string(), v.maxLength(256)), held: v.array(v.boolean()) })

/** Logs in at each member, because each has its own pg_hba.conf. */
export function privilegesCondition(
  members: readonly Named[],
  wanted: readonly Privilege[],
  versionNumber = GRANTABLE_SINCE,
): Condition<PostgresControl> {
  const needed = wanted.some(({ sinceVersion = 0 }) => versionNumber < sinceVersion) ? [SUPERUSER] : wanted
  const query = json(`select current_user as role, array[${needed.map(({ isHeld }) => isHeld).join(', ')}] as held`)
  return {
    code: 'privileges',
    text: t`The login for changes has the required privileges`,
    async check(context) {
      const replies = await Promise.all(
        members.map((member) => asking(member, context.control(member.id).readAsOperator(query, heldSchema))),
      )
      const missing = needed.filter((_, at) => replies.some(({ held }) => held[at] !== true))
      if (missing.length === 0) return null
      const role = quoted(replies[0]?.role ?? '')
      const [names, grants] = [
        missing.map(({ name }) => name).join(', '),
        missing.map(({ grant }) => grant(role)).join(' '),
      ]
      return {
        message: t`The role ${role} lacks ${names}.`,
        advice: t`Set another login ${remedy.using('cluster operator')}, or run on the primary: ${grants}`,
      }
    },
  }
}
