/** Opens connections to an API server: directly, through a proxy, or through another host. */
import type { Duplex } from 'node:stream'
import { checkServerIdentity, type ConnectionOptions } from 'node:tls'
import { destinationOf, endpointOf, openConnection, proxyFor, startTls, type Destination } from '../outgoing'
import type { Credentials } from './login'

const CONNECT_TIMEOUT_MS = 10_000
/** Every API server has this name in the certificate that it shows to pods. */
const SERVICE_NAME = 'kubernetes.default.svc'

/** Opens a TCP connection from another host. Rejects if that fails. */
export type Dial = (to: Destination) => Promise<Duplex>

/**
 * Connects to the context's server, or to one of the servers behind it. That one must be known to the context's own
 * certificate authority, or have a certificate for the context's server.
 */
export async function connectToServer(
  { server, serverName, ca, isVerified, proxy, secureContext }: Credentials,
  to: Destination,
  dial: Dial | undefined,
  signal: AbortSignal,
): Promise<Duplex> {
  const deadline = { timeoutMs: CONNECT_TIMEOUT_MS, signal }
  const socket = await (dial?.(to) ?? openConnection(to, proxy ?? proxyFor(server), deadline))
  if (server.protocol === 'http:') return socket
  const name = serverName || destinationOf(server).host
  const isBehind = endpointOf(to) !== endpointOf(destinationOf(server))
  const names = isBehind && ca !== '' ? [name, to.host, SERVICE_NAME] : [name]
  const options: ConnectionOptions = {
    secureContext,
    rejectUnauthorized: isVerified,
    checkServerIdentity: (_host, certificate) =>
      names.some((each) => !checkServerIdentity(each, certificate))
        ? undefined
        : checkServerIdentity(name, certificate),
  }
  return startTls(socket, name, options, deadline)
}
