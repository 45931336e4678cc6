/** What the errors of gRPC calls to etcd mean. */
import { status as Code, type ServiceError } from '@grpc/grpc-js'
import type { ProbeStep } from '../../../../contract/engines'
import { refused, timedOut, trouble, wrongEngine, type Trouble } from '../trouble'
import { ETCD } from './description'

/** True if a new token may help. */
export const isStaleToken = ({ details }: ServiceError): boolean =>
  /invalid auth token|revision (?:of auth store|in header) is old/.test(details)
export const isAuthDisabled = ({ details }: ServiceError): boolean => details.includes('authentication is not enabled')

/** Where the text of a failed call says too little, `vague` is set and the transport should be looked at. */
export type GrpcTrouble = Trouble & { readonly vague: boolean }
const clear = (told: Trouble): GrpcTrouble => ({ ...told, vague: false })
const vague = (told: Trouble): GrpcTrouble => ({ ...told, vague: true })
const rejected = (message: string, hint: string): GrpcTrouble => clear(trouble('auth-failed', 'auth-failed', 'auth', message, hint))

/** From a gRPC call that ended with an error. */
export function fromGrpc(endpoint: string, error: ServiceError, step: ProbeStep['step'], timeoutMs: number): GrpcTrouble {
  const { code, details } = error
  if (code === Code.DEADLINE_EXCEEDED) return clear(timedOut(endpoint, step, timeoutMs))
  if (/authentication failed, invalid user ID or password/i.test(details)) {
    return rejected(`${endpoint} does not accept the user name or the password.`, 'Check both, then authenticate again.')
  }
  if (isAuthDisabled(error)) {
    return rejected(`${endpoint} has no authentication enabled.`, 'Attach the cluster without user and password.')
  }
  if (code === Code.UNAUTHENTICATED || code === Code.PERMISSION_DENIED || /user name is empty/i.test(details)) {
    return rejected(`${endpoint} refuses to answer: ${details}.`, 'Give a user and password with the right to read the status.')
  }
  if (code === Code.UNIMPLEMENTED) return vague(wrongEngine(endpoint, ETCD, 'it does not know the etcd v3 API'))
  if (/ECONNREFUSED/.test(details)) return clear(refused(endpoint))
  const failed = (message: string, hint: string): Trouble => trouble('unreachable', 'unknown', step, message, hint)
  if (/^etcdserver: /.test(details)) return clear(failed(`${endpoint} answers with an error: ${details}.`, 'See the log of that member.'))
  return vague(failed(`The question to ${endpoint} failed: ${details || error.message}.`, 'Check that etcd runs there.'))
}
