/** What the errors of gRPC calls to etcd mean. */
import { status as Code, type ServiceError } from '@grpc/grpc-js'
import type { ProbeStep } from '../../../../contract/engines'
import { refused, timedOut, trouble, wrongEngine, type Trouble } from '../trouble'
import type { StatusRefusal } from './answer'
import { ETCD, HTTP_PORT } from './description'

/** True if a new token may help. */
export const isStaleToken = ({ details }: ServiceError): boolean =>
  /invalid auth token|revision (?:of auth store|in header) is old/.test(details)
export const isAuthDisabled = ({ details }: ServiceError): boolean => details.includes('authentication is not enabled')

export const isOfLearner = ({ details }: ServiceError): boolean => details.includes('not supported for learner')

/** Null unless authentication has refused Status for a reason that says nothing against the password. */
export function refusalOf(error: ServiceError, hasPassword: boolean): StatusRefusal | null {
  if (error.details.includes('permission denied')) return 'status-denied'
  return hasPassword && (isStaleToken(error) || error.details.includes('user name is empty')) ? 'no-token' : null
}

/** For a refusal of Status if /metrics cannot stand in. */
export function withoutStatus(endpoint: string, refusal: StatusRefusal): Trouble {
  const instead = `name the port of /metrics with the option ${HTTP_PORT}`
  return refusal === 'status-denied'
    ? trouble(
        'no-rights',
        'auth-failed',
        'auth',
        `${endpoint} accepts the login, but this version of etcd shows its status only to the role root.`,
        `Upgrade to 3.5.32 or 3.6.12, grant the role root, or ${instead}.`,
      )
    : trouble(
        'unreachable',
        'unknown',
        'auth',
        `${endpoint} answers, but gives no token: a login needs a quorum.`,
        `Bring the other members back, or ${instead}.`,
      )
}

/** Where the text of a failed call says too little, `vague` is set and the transport should be looked at. */
export type GrpcTrouble = Trouble & { readonly vague: boolean }
const clear = (told: Trouble): GrpcTrouble => ({ ...told, vague: false })
const vague = (told: Trouble): GrpcTrouble => ({ ...told, vague: true })
const rejected = (message: string, hint: string): GrpcTrouble =>
  clear(trouble('auth-failed', 'auth-failed', 'auth', message, hint))

/** From a gRPC call that ended with an error. */
export function fromGrpc(
  endpoint: string,
  error: ServiceError,
  step: ProbeStep['step'],
  timeoutMs: number,
): GrpcTrouble {
  const { code, details } = error
  if (code === Code.DEADLINE_EXCEEDED) return clear(timedOut(endpoint, step, timeoutMs))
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
    return rejected(`${endpoint} refuses to answer: ${details}.`, 'Give the user and password of a monitoring user.')
  }
  if (code === Code.UNIMPLEMENTED) return vague(wrongEngine(endpoint, ETCD, 'it does not know the etcd v3 API'))
  if (/ECONNREFUSED/.test(details)) return clear(refused(endpoint))
  const failed = (message: string, hint: string): Trouble => trouble('unreachable', 'unknown', step, message, hint)
  if (/^etcdserver: /.test(details))
    return clear(failed(`${endpoint} answers with an error: ${details}.`, 'See the log of that member.'))
  return vague(
    failed(`The question to ${endpoint} failed: ${details || error.message}.`, 'Check that etcd runs there.'),
  )
}
