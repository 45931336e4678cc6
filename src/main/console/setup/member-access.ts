/** Connections to members with a login other than that of the polls. */
import type { Login, Target } from '#contract/engines'
import {
  asSentence,
  errorText,
  fail,
  mapText,
  ok,
  redactMessage,
  t,
  TextError,
  textOf,
  type Failure,
  type Result,
  type Text,
} from '#core/base'
import type { NodeObservation } from '#core/observation'
import { derive } from '#core/observe'
import type { Attachment } from '../engines/attach/attachment'
import { writableLeader } from '../engines/canary/leader'
import type { ConnectionConfig } from '../engines/engine'
import type { Grant, GrantConnection, MemberAddress } from '../engines/setup'
import { withTimeoutOr } from '../platform/time/with-timeout'

export type Credentials = NonNullable<Target['auth']>

const MEMBER_TIMEOUT_MS = 20_000

/** Opens a connection to a member, works on it, and closes it. The failure has only the reason. */
export async function onMember<Connection extends { close(): void }, Value>(
  { observed }: Attachment,
  { source: { endpoint }, clientAddress }: NodeObservation,
  login: Credentials,
  open: (member: MemberAddress, access: ConnectionConfig) => Promise<Connection>,
  work: (connection: Connection) => Value | Promise<Value>,
): Promise<Result<Value>> {
  const access = observed.connectionConfigFor(endpoint, login)
  if (access === null)
    return fail(
      'no-rights',
      t`Quorate will not send the password to ${endpoint} until you add that address to the cluster’s addresses.`,
    )
  const opening = open({ endpoint, clientAddress }, access)
  const inTime = async <Outcome>(promise: Outcome | Promise<Outcome>): Promise<Outcome> => {
    const settled = await withTimeoutOr(Promise.all([promise]), MEMBER_TIMEOUT_MS, null)
    if (settled === null) throw new TextError(t`The member did not respond in time.`)
    return settled[0]
  }
  try {
    const connection = await inTime(opening)
    return ok(await inTime(work(connection)))
  } catch (error) {
    return fail('no-rights', errorText(error))
  } finally {
    opening.then((connection) => connection.close()).catch(() => undefined)
    access.tunnel?.close()
  }
}

/** A server may quote the statement that it rejects. */
export function reasonOf(failure: Failure, logins: readonly Login[]): Text {
  const secrets = logins.map(({ password }) => password).filter(Boolean)
  return mapText(textOf(failure, 'message'), (text) =>
    asSentence(redactMessage(secrets.reduce((rest, secret) => rest.replaceAll(secret, '…'), text))),
  )
}

/** The members that take the statements. */
export function recipientsOf({ observed }: Attachment, isPerMember: boolean): Result<readonly NodeObservation[]> {
  const moment = observed.moment()
  if (isPerMember) {
    const silent = moment.observations.find(({ reachability }) => reachability !== 'ok')
    return silent === undefined
      ? ok(moment.observations)
      : fail(
          'unreachable',
          t`The logins must exist on every member, but ${silent.name} cannot be polled.`,
          textOf(silent, 'reason'),
        )
  }
  const leader = writableLeader({ moment, derivation: derive(moment, moment.atMs) }, observed.canaryGroupId)
  return leader === null
    ? fail(
        'unreachable',
        t`Quorate cannot find a primary that accepts writes.`,
        t`Repeat the setup once a primary accepts writes.`,
      )
    : ok([leader])
}

/** Returns the grants that the connection's own login lacks; null if the engine cannot tell. */
export async function lackedBy(
  { holds }: Pick<GrantConnection, 'holds'>,
  grants: readonly Grant[],
  unknownIs: 'held' | 'lacked' = 'held',
): Promise<Grant[] | null> {
  if (holds === undefined) return null
  const lacked: Grant[] = []
  for (const grant of grants) if (!((await holds(grant)) ?? unknownIs === 'held')) lacked.push(grant)
  return lacked
}
