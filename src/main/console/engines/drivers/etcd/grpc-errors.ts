/** Classifies the errors of gRPC calls to etcd. */
import { Code, type GrpcError } from '#main/outgoing/grpc'
import type { ConnectionTestStep } from '#contract/engines'
import { t, type Text } from '#core/base'
import {
  connectionRefusedError,
  timeoutError,
  connectionError,
  wrongEngineError,
  type ConnectionError,
} from '../../connection/errors'
import { isAuthDisabled, isStaleToken } from './endpoint'
import type { StatusAuthFailure } from './response'
import { HTTP_PORT } from './constants'
import { ETCD } from './description'

/** Returns null unless authentication rejected Status for a reason that does not imply a wrong password. */
export function statusAuthFailureOf(error: GrpcError, hasPassword: boolean): StatusAuthFailure | null {
  if (error.details.includes('permission denied')) return 'status-denied'
  return hasPassword && (isStaleToken(error) || error.details.includes('user name is empty')) ? 'no-token' : null
}

/** Returns the error for a rejected Status call when /metrics is not available as a fallback. */
export function statusUnavailableError(endpoint: string, authFailure: StatusAuthFailure): ConnectionError {
  const alternative = t`set the /metrics port with the ${HTTP_PORT} option`
  return authFailure === 'status-denied'
    ? connectionError(
        'no-rights',
        'auth-failed',
        'auth',
        t`${endpoint} accepts the login, but this version of etcd shows its status only to the root role.`,
        t`Upgrade to 3.5.32 or 3.6.12, grant the root role, or ${alternative}.`,
      )
    : connectionError(
        'unreachable',
        'unknown',
        'auth',
        t`${endpoint} is responding, but has not issued a token yet: the login is slow, or there is no quorum.`,
        t`Bring back any members that are down, or ${alternative}.`,
      )
}

/** `vague` is set if the error text is ambiguous and the transport should be diagnosed. */
export type GrpcConnectionError = ConnectionError & { readonly vague: boolean }
const definite = (failure: ConnectionError): GrpcConnectionError => ({ ...failure, vague: false })
const ambiguous = (failure: ConnectionError): GrpcConnectionError => ({ ...failure, vague: true })
const rejected = (message: Text, hint: Text): GrpcConnectionError =>
  definite(connectionError('auth-failed', 'auth-failed', 'auth', message, hint))

/** Converts the error of a failed gRPC call to a connection error. */
export function classifyGrpcError(
  endpoint: string,
  error: GrpcError,
  step: ConnectionTestStep['step'],
  timeoutMs: number,
): GrpcConnectionError {
  const { code, details } = error
  if (code === Code.DEADLINE_EXCEEDED) return definite(timeoutError(endpoint, step, timeoutMs))
  if (/authentication failed, invalid user ID or password/i.test(details)) {
    return rejected(
      t`${endpoint} does not accept the user name or the password.`,
      t`Check the user name and password, then authenticate again.`,
    )
  }
  if (isAuthDisabled(error)) {
    return rejected(
      t`${endpoint} does not have authentication enabled.`,
      t`Attach the cluster without a user name or password.`,
    )
  }
  if (code === Code.UNAUTHENTICATED || code === Code.PERMISSION_DENIED || /user name is empty/i.test(details)) {
    return rejected(
      t`${endpoint} rejected the request: ${details}.`,
      t`Specify the user name and password of a monitoring user.`,
    )
  }
  if (code === Code.UNIMPLEMENTED)
    return ambiguous(wrongEngineError(endpoint, ETCD, t`it does not support the etcd v3 API`))
  if (/ECONNREFUSED/.test(details)) return definite(connectionRefusedError(endpoint))
  const failed = (message: Text, hint: Text): ConnectionError =>
    connectionError('unreachable', 'unknown', step, message, hint)
  if (/^etcdserver: /.test(details))
    return definite(failed(t`${endpoint} responded with an error: ${details}.`, t`Check that member’s log.`))
  return ambiguous(
    failed(
      t`The request to ${endpoint} failed: ${error.text}.`,
      t`Check that etcd is running at that address, and that you specified its client port, not its peer port.`,
    ),
  )
}
