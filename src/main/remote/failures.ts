/** Explains why a server could not be dialled. */
import type { IncomingMessage } from 'node:http'
import { PROTOCOL_HEADER, PROTOCOL_VERSION, VERSION_HEADER } from '#contract/loopback'
import { isUnsupportedRelease, OLDEST_PEER } from '#contract/releases'
import { bySurface, fail, joined, t, type Result, type Text } from '#core/base'
import { isPostQuantumRequired, POST_QUANTUM_GROUP } from '#trust/key-exchange'

const REASONS: Readonly<Record<string, Text>> = {
  ECONNREFUSED: t`the connection was refused`,
  ECONNRESET: t`the connection was reset`,
  ETIMEDOUT: t`it did not respond in time`,
  ENOTFOUND: t`its name does not resolve`,
  EAI_AGAIN: t`its name does not resolve`,
  EHOSTUNREACH: t`there is no route to it`,
  ENETUNREACH: t`there is no route to it`,
}
const GATEWAY_STATUSES = [502, 503, 504]

export function connectionFailure(
  url: URL,
  { code = '', message }: Pick<NodeJS.ErrnoException, 'code' | 'message'>,
): Result<never> {
  if (/CERT|UNABLE_TO_(GET|VERIFY)/.test(code))
    return fail(
      'untrusted-certificate',
      t`The certificate of ${url.host} is not trusted (${code}).`,
      code === 'ERR_TLS_CERT_ALTNAME_INVALID'
        ? t`Use a host name that is listed in the certificate.`
        : t`Check that the certificate is valid, and specify the CA certificate that issued it.`,
    )
  if (/ALERT.(HANDSHAKE.FAILURE|PROTOCOL.VERSION)/i.test(`${code} ${message}`))
    return fail(
      'unreachable',
      t`${url.host} has no TLS version, cipher or key exchange in common with this machine.`,
      isPostQuantumRequired()
        ? t`This machine requires post-quantum key exchange. The server, or its proxy, must offer ${POST_QUANTUM_GROUP}.`
        : t`The server may require post-quantum key exchange, which needs an up-to-date Node.js 24 on this machine.`,
    )
  if (/^ERR_SSL_(WRONG_VERSION|PACKET_LENGTH)|^EPROTO$/.test(code))
    return fail('not-a-server', t`${url.host} does not accept TLS connections.`, t`Check the scheme and the port.`)
  return fail(
    'unreachable',
    t`${url.host} cannot be reached: ${REASONS[code] ?? (code || message)}.`,
    bySurface(
      'Check the address and its scheme, and that `quorate serve` is running there.',
      t`Check the address and its scheme, and that the server is running.`,
    ),
  )
}

/** A server tells its version only to a caller that it has authenticated. */
export const serverVersion = ({ headers }: Pick<IncomingMessage, 'headers'>): string | null =>
  /^[\w.+-]{1,40}$/.exec(String(headers[VERSION_HEADER] ?? ''))?.[0] ?? null

/** Returns null if the response opens a WebSocket with this program's protocol. */
export function handshakeFailure(
  url: URL,
  response: Pick<IncomingMessage, 'statusCode' | 'headers'>,
  ownVersion: string,
): Result<never> | null {
  const { statusCode: status = 0, headers } = response
  const protocol = Number(headers[PROTOCOL_HEADER]) || 0
  if (GATEWAY_STATUSES.includes(status))
    return fail(
      'unreachable',
      t`${url.host} is unavailable (HTTP ${status}).`,
      bySurface('Check that `quorate serve` is running there.', t`Check that the server is running.`),
    )
  // The first releases name no protocol. They respond with 101, or an empty 401.
  const isQuorate = protocol > 0 || status === 101 || (status === 401 && headers['content-length'] === '0')
  if (!isQuorate)
    return fail(
      'not-a-server',
      t`${url.href} did not respond like a Quorate server (HTTP ${status}).`,
      t`Check the address and its sub-path. If you use a reverse proxy, check that it forwards WebSockets.`,
    )
  const version = serverVersion(response)
  const server = version === null ? t`The server at ${url.host}` : t`The server at ${url.host} (${version})`
  if (protocol < PROTOCOL_VERSION || (status === 101 && (version === null || isUnsupportedRelease(version))))
    return fail(
      'upgrade-server',
      t`${server} is too old for this Quorate (${ownVersion}): upgrade it to ${OLDEST_PEER} or later.`,
    )
  if (protocol > PROTOCOL_VERSION)
    return fail(
      'upgrade-client',
      t`${server} is too new for this Quorate (${ownVersion}).`,
      t`Upgrade Quorate on this machine.`,
    )
  if (status === 101) return null
  const hint = joined(
    t`The token may have expired or been revoked.`,
    bySurface(
      'An administrator creates one with `quorate token create`.',
      t`Ask an administrator to create a token in the server’s Settings, under Access.`,
    ),
  )
  if (status === 401) return fail('unauthorized', t`${server} did not accept the token.`, hint)
  if (status === 429)
    return fail(
      'rate-limited',
      t`${server} did not accept the token, and there have been too many failed sign-ins.`,
      hint,
    )
  return fail(
    'not-a-server',
    t`${server} refused the address ${url.href} (HTTP ${status}).`,
    t`Use the server's own URL, with its sub-path. If you use a reverse proxy, check that it forwards WebSockets.`,
  )
}
