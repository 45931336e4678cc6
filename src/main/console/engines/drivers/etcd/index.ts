/** The etcd v3 driver. */
import type { ConnectionTestStep } from '#contract/engines'
import { localize, t, type Text } from '#core/base'
import type { ConnectionConfig, Driver, DriverTestResult, Greeting } from '../../engine'
import { failedStep, diagnoseFailure, membersStep, passedStep as step } from '../../connection/transport'
import { engineLabel } from '../../polling/observation-builders'
import { wrongEngineError, type ConnectionError } from '../../connection/errors'
import type { EtcdResponse } from './response'
import { EtcdMemberConnection } from './poll'
import { ETCD } from './description'
import { classifyGrpcError } from './grpc-errors'
import { buildMemberResponse, isGrpcProxy, isKine } from './observation'

export { openCanary, readKey } from './keys'

interface AuthReport {
  readonly step: ConnectionTestStep | null
  readonly connectionError: ConnectionError | null
}

async function testAuthentication(
  endpoint: string,
  member: EtcdMemberConnection,
  deadlineMs: number,
): Promise<AuthReport> {
  const state = await member.token.get(deadlineMs)
  switch (state.kind) {
    case 'not-needed':
      return { step: null, connectionError: null }
    case 'held':
      return { step: step(endpoint, 'auth', 'passed.password'), connectionError: null }
    case 'rejected':
      return { step: failedStep(endpoint, state.connectionError), connectionError: state.connectionError }
    case 'none': {
      const text = t`${endpoint} did not issue a token, so the password was not checked.`
      const hint = t`Logging in requires a quorum, and learners do not accept logins. Polling continues without a token.`
      return {
        step: { endpoint, step: 'auth', ok: false, code: 'unreachable', ...localize({ text, hint }) },
        connectionError: null,
      }
    }
  }
}

function statusStep(endpoint: string, response: EtcdResponse): ConnectionTestStep {
  const { version, leader, raftTerm, header } = response.status
  const identity = { engine: `etcd ${version}`, name: header.member_id }
  if (leader === null || raftTerm === null) return step(endpoint, 'status', 'passed.status', identity)
  const key = leader === header.member_id ? 'passed.leads' : leader === '0' ? 'passed.no-leader' : 'passed.follows'
  return step(endpoint, 'status', key, { ...identity, leader, term: raftTerm.toString() })
}

function memberListStep(endpoint: string, response: EtcdResponse): ConnectionTestStep {
  const failed = (text: Text, hint: Text): ConnectionTestStep => ({
    endpoint,
    step: 'members',
    ok: false,
    ...localize({ text, hint }),
  })
  if (isGrpcProxy(response))
    return failed(t`This is a gRPC proxy, which hides the members.`, t`Specify the address of a member.`)
  if (response.members !== null)
    return membersStep(
      endpoint,
      response.members.map((each) => each.name || each.ID),
    )
  return failed(
    t`This member does not report its member list.`,
    t`Learners never report the member list, and a voter may require a token to do so. Specify the addresses of the other members.`,
  )
}

/** A client port may serve only gRPC, so it takes a Status call to distinguish etcd from another HTTP server. */
async function isOtherServer(endpoint: string, access: ConnectionConfig, deadlineMs: number): Promise<boolean> {
  const unauthenticated = new EtcdMemberConnection(endpoint, { ...access, auth: null })
  const outcome = await unauthenticated.channel.status(null, deadlineMs)
  unauthenticated.close()
  return !outcome.ok && classifyGrpcError(endpoint, outcome.error, 'status', deadlineMs - Date.now()).vague
}

export async function testConnection(
  endpoint: string,
  access: ConnectionConfig,
  greeting: Greeting,
  deadlineMs: number,
): Promise<DriverTestResult> {
  const steps: ConnectionTestStep[] = []
  const failWith = (failure: ConnectionError): DriverTestResult => ({
    steps: [...steps, failedStep(endpoint, failure)],
    outcome: { ok: false, connectionError: failure },
  })
  if ((greeting.kind === 'http' || greeting.kind === 'other') && (await isOtherServer(endpoint, access, deadlineMs)))
    return failWith(wrongEngineError(endpoint, ETCD, greeting.what))
  const member = new EtcdMemberConnection(endpoint, access)
  try {
    const auth = await testAuthentication(endpoint, member, deadlineMs)
    if (auth.step !== null) steps.push(auth.step)
    if (auth.connectionError !== null) return { steps, outcome: { ok: false, connectionError: auth.connectionError } }
    const read = await member.read(Math.max(1_000, deadlineMs - Date.now()))
    // A port that has responded over gRPC is etcd, regardless of its response to the greeting.
    const isEtcd = greeting.kind !== 'silent' || (!read.ok && read.connectionError.step === 'auth')
    if (!read.ok)
      return failWith(
        isEtcd
          ? read.connectionError
          : diagnoseFailure(ETCD, endpoint, { connectionError: null, greeting }, read.connectionError),
      )
    const response = buildMemberResponse(read.response)
    if (isKine(read.response.status))
      steps.push(
        step(endpoint, 'status', 'passed.status', { engine: engineLabel(ETCD.name, response), name: endpoint }),
      )
    else steps.push(statusStep(endpoint, read.response), memberListStep(endpoint, read.response))
    return { steps, outcome: { ok: true, response } }
  } finally {
    member.close()
  }
}

export const connect: Driver['connect'] = (endpoint, access) => new EtcdMemberConnection(endpoint, access)
