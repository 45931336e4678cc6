/** Classifies the errors of gRPC calls to etcd. */
import { status as Code, type ServiceError } from '@grpc/grpc-js'
import type { ConnectionTestStep } from '#contract/engines'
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
export function statusAuthFailureOf(error: ServiceError, hasPassword: boolean): StatusAuthFailure | null {
  if (error.details.includes('permission denied')) return 'status-denied'
  return hasPassword && (isStaleToken(error) || error.details.includes('user name is empty')) ? 'no-token' : null
}

/** Returns the error for a rejected Status call when /metrics is not available as a fallback. */
export function statusUnavailableError(endpoint: string, authFailure: StatusAuthFailure): ConnectionError {
  const alternative = `set the port of /metrics with the option ${HTTP_PORT}`
  return authFailure === 'status-denied'
    ? connectionError(
        'no-rights',
        'auth-failed',
        'auth',
        `${endpoint} accepts the login, but this version of etcd shows its status only to the role root.`,
        `Upgrade to 3.5.32 or 3.6.12, grant the role root, or ${alternative}.`,
      )
    : connectionError(
        'unreachable',
        'unknown',
        'auth',
        `${endpoint} responds, but issues no token yet: the login is slow, or there is no quorum.`,
        `Bring back any members that are down, or ${alternative}.`,
      )
}

/** `vague` is set if the error text is ambiguous and the transport should be diagnosed. */
export type GrpcConnectionError = ConnectionError & { readonly vague: boolean }
const definite = (failure: ConnectionError): GrpcConnectionError => ({ ...failure, vague: false })
const ambiguous = (failure: ConnectionError): GrpcConnectionError => ({ ...failure, vague: true })
const rejected = (message: string, hint: string): GrpcConnectionError =>
  definite(connectionError('auth-failed', 'auth-failed', 'auth', message, hint))

/** Converts the error of a failed gRPC call to a connection error. */
export function classifyGrpcError(
  endpoint: string,
  error: ServiceError,
  step: ConnectionTestStep['step'],
  timeoutMs: number,
): GrpcConnectionError {
  const { code, details } = error
  if (code === Code.DEADLINE_EXCEEDED) return definite(timeoutError(endpoint, step, timeoutMs))
  if (/authentication failed, invalid user ID or password/i.test(details)) {
    return rejected(
      `${endpoint} does not accept the user name or the password.`,
      'Check both, then authenticate again.',
    )
  }
  if (isAuthDisabled(error)) {
    return rejected(`${endpoint} has no authentication enabled.`, 'Attach the cluster without user and password.')
  }
  if (code === Code.UNAUTHENTICATED || code === Code.PERMISSION_DENIED || /user name is empty/i.test(details)) {
    return rejected(
      `${endpoint} rejects the request: ${details}.`,
      'Specify the user and password of a monitoring user.',
    )
  }
  if (code === Code.UNIMPLEMENTED)
    return ambiguous(wrongEngineError(endpoint, ETCD, 'it does not support the etcd v3 API'))
  if (/ECONNREFUSED/.test(details)) return definite(connectionRefusedError(endpoint))
  const failed = (message: string, hint: string): ConnectionError =>
    connectionError('unreachable', 'unknown', step, message, hint)
  if (/^etcdserver: /.test(details))
    return definite(failed(`${endpoint} responds with an error: ${details}.`, 'See the log of that member.'))
  // grpc-js appends this label even without a note.
  const reason = (details || error.message).replace(/\.? Resolution note: *$/, '')
  return ambiguous(
    failed(
      `The request to ${endpoint} failed: ${reason}.`,
      'Check that etcd runs there, and that this is its client port, not its peer port.',
    ),
  )
}
