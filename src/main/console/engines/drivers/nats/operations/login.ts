/** What a server tells the login for changes about itself. */
import * as v from 'valibot'
import { OperationError } from '#console/operations/verb'
import type { NatsControl } from './control'

/** Since 2.10. */
const USER_SUBJECT = '$SYS.REQ.USER.INFO'
export const ACCOUNT_SUBJECT = '$SYS.REQ.ACCOUNT.PING.STATZ'

const subjects = v.nullish(v.array(v.string()), [])
const userSchema = v.object({
  account: v.string(),
  account_name: v.optional(v.string()),
  permissions: v.nullish(v.object({ publish: v.nullish(v.object({ allow: subjects, deny: subjects }), {}) }), {}),
})
const accountsSchema = v.object({ account_statz: v.array(v.object({ acc: v.string() })) })

export interface LoginInfo {
  /** The id and the name of its account. */
  readonly account: readonly (string | undefined)[]
  /** Omitted if the server does not tell. */
  readonly publish?: { readonly allow: readonly string[]; readonly deny: readonly string[] }
}

/** Returns null if the user may not ask. Throws an OperationError if the login fails. */
export async function readLogin(control: NatsControl, systemAccount: string | undefined): Promise<LoginInfo | null> {
  const ask = (subject: string, body: string): Promise<unknown> =>
    control.request(subject, body).then(
      (reply) => reply?.data,
      (error: unknown) => (error instanceof OperationError ? Promise.reject(error) : null),
    )
  const user = await ask(USER_SUBJECT, '').then((data) => v.safeParse(userSchema, data))
  if (user.success)
    return { account: [user.output.account, user.output.account_name], publish: user.output.permissions.publish }
  const listed = v.safeParse(accountsSchema, await ask(ACCOUNT_SUBJECT, '{"include_unused":true}'))
  const [first, second] = listed.success ? listed.output.account_statz : []
  // Only the system account sees others.
  return first === undefined ? null : { account: [second === undefined ? first.acc : systemAccount] }
}

function matches(pattern: string, subject: string): boolean {
  const [wanted, tokens] = [pattern.split('.'), subject.split('.')]
  return (
    (wanted.at(-1) === '>' ? tokens.length >= wanted.length : tokens.length === wanted.length) &&
    wanted.every((token, i) => token === '*' || token === '>' || token === tokens[i])
  )
}

export const isDenied = ({ publish }: LoginInfo, subject: string): boolean =>
  publish !== undefined &&
  (publish.deny.some((each) => matches(each, subject)) ||
    (publish.allow.length > 0 && !publish.allow.some((each) => matches(each, subject))))
