/** What the sessions of this driver share: clients on the member's route, and their errors. */
import { connect } from 'node:net'
import * as v from 'valibot'
import { present, textOf } from '#core/base'
import { ApiClient, destinationOf, endpointOf, type Attempt, type Dial, type Login } from '#main/kubernetes'
import { intercept } from '#console/platform/seam'
import { connectionError, DriverError, fromSocketError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { splitEndpoint } from '../../connection/transport'
import { timed } from '../../polling/observation-builders'

const versionSchema = v.object({ gitVersion: v.pipe(v.string(), v.maxLength(100)) })

export const loginOf = ({ access }: MemberConnection): Login =>
  present(access.tunnels?.login, 'the route of a control plane has its login')

/** Opens a client for one API server, by default that of the context. */
export function openClient(connection: MemberConnection, endpoint?: string): ApiClient {
  const dial: Dial = async (to) => {
    const sibling = connection.openSibling(endpointOf(to))
    return connect(sibling.destination).once('close', () => sibling.close())
  }
  const options = {
    ...(endpoint !== undefined && { server: splitEndpoint(endpoint) }),
    ...(connection.access.tunnel !== null && { dial }),
  }
  return intercept('kubernetes', endpoint, () => new ApiClient(loginOf(connection), options))
}

/** Returns the value, or throws the error of a poll. */
export function unwrap<Value>(result: Attempt<Value>, endpoint: string): Value {
  if (result.ok) return result.value
  const { code, cause } = result.error
  const [message, hint = ''] = [textOf(result.error, 'message'), textOf(result.error, 'hint')]
  if (cause !== undefined)
    throw new DriverError(connectionError(code, fromSocketError(endpoint, cause).reachability, 'tcp', message, hint))
  // Only the reason says what to do, and the summary shows it for this reachability.
  throw new DriverError(connectionError(code, 'unknown', code === 'auth-failed' ? 'auth' : 'status', message, hint))
}

/** Returns the context, and its server's endpoint, which identifies the cluster. */
export async function contextOf(connection: MemberConnection) {
  const context = unwrap(await loginOf(connection).credentials(), connection.endpoint)
  return { ...context, endpoint: endpointOf(destinationOf(context.server)) }
}

/** The server answers this by itself, without its storage. */
export async function readVersion(client: ApiClient, endpoint: string) {
  const { value, ...timing } = await timed(() =>
    client.get({ path: '/version', privilege: 'get /version' }, versionSchema),
  )
  const { gitVersion, dateMs } = unwrap(value, endpoint)
  return { ...timing, version: gitVersion.replace(/^v/, ''), dateMs }
}
